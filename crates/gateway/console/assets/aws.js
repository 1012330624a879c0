// Calls of the AWS API of this origin, signed here with Signature Version 4. The secret access key becomes a key of Web
// Crypto that cannot be exported, and exists only in the memory of this page.

const text = new TextEncoder();
const SERVICES = {
  kms: { target: 'TrentService' },
  ssm: { target: 'AmazonSSM' },
  secretsmanager: { target: 'secretsmanager' },
  acm: { target: 'CertificateManager' },
  'acm-pca': { target: 'ACMPrivateCA' },
  cloudtrail: { target: 'com.amazonaws.cloudtrail.v20131101.CloudTrail_20131101' },
  lockstep: { target: 'Lockstep' },
  LockstepSecretVersions: { target: 'LockstepSecretVersions', signedFor: 'secretsmanager' },
  LockstepAccessReview: { target: 'LockstepAccessReview', signedFor: 'lockstep' },
  LockstepImport: { target: 'LockstepImport', signedFor: 'lockstep' },
  LockstepValues: { target: 'LockstepValues', signedFor: 'lockstep' },
  LockstepSignIn: { target: 'LockstepSignIn', signedFor: 'lockstep' },
  signin: { target: 'LockstepSignIn', isUnsigned: true },
  iam: { version: '2010-05-08' },
  sts: { version: '2011-06-15' },
};
/// Members whose values are never shown in a command line.
const HIDDEN = { Plaintext: 'fileb://plaintext', SecretString: 'file://secret', SecretBinary: 'fileb://secret', Value: 'file://value', Message: 'fileb://message' };
/// A node without a leader answers 503, and a dead node does not answer. Other nodes take over within seconds.
const PATIENCE_MS = 15_000;

/// The signed-in caller: `{ id, root, token, region, account, arn }`. Single sign-on adds `{ signIn, role, expires }`.
/** @type {Record<string, any>} */
export const session = {};
/// Called with the command line of each call that a person made, and with true while no node answers. Each signed
/// request waits for `signing`.
export const listeners = { command(_line) {}, waiting() {}, expired() {}, signing() {} };

export class Refusal extends Error {
  constructor(code, message, { status = 0, service, operation, id } = {}) {
    super(message || code);
    Object.assign(this, { code, status, service, operation, id });
  }
}

/// An error in a text that somebody typed.
export class InputError extends Error {}

/// Returns a value whose strings UTF-8 can hold. The browser would replace half of a surrogate pair with U+FFFD.
function wellFormed(value) {
  if (value && typeof value === 'object') Object.entries(value).flat().forEach(wellFormed);
  else if (typeof value === 'string' && !value.isWellFormed()) throw new InputError('The text has half of a surrogate pair, which UTF-8 cannot store.');
  return value;
}

/// Keeps a secret access key as a key that signs but cannot be read.
export const rootKey = (secret) => hmacKey(text.encode(`AWS4${secret}`));

const hmacKey = (bytes) => crypto.subtle.importKey('raw', bytes, { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
const hmac = (key, message) => crypto.subtle.sign('HMAC', key, text.encode(message));
const hex = (buffer) => Array.from(new Uint8Array(buffer), (byte) => byte.toString(16).padStart(2, '0')).join('');
export const sha256 = async (message) => hex(await crypto.subtle.digest('SHA-256', text.encode(message)));

/// A development cluster can be ahead of this machine's clock. Its resources have its time; the event history has the real one.
let ahead = 0;
export const now = () => Date.now() + ahead;
export async function readClock() {
  const response = await fetch('/_lockstep/clock', { credentials: 'omit', cache: 'no-store' }).catch(() => undefined);
  if (response?.ok) ahead = Date.parse((await response.json()).time) - Date.now();
}

let clockOffset = 0;
/// The real time, corrected if a node has rejected this machine's.
export const nodeTime = () => Date.now() + clockOffset;
/// The key of the last scope of each service.
const signingKeys = new Map();

async function signingKey({ id, root }, scope) {
  const name = `${id} ${scope}`;
  const [date, region, service, end] = scope.split('/');
  const known = signingKeys.get(service);
  if (known?.name === name && known.root === root) return known.key;
  let key = root;
  for (const part of [date, region, service, end]) key = await hmacKey(await hmac(key, part));
  signingKeys.set(service, { name, root, key });
  return key;
}

async function signed(service, region, headers, body) {
  const caller = { ...session }; // a renewal can replace the credentials meanwhile
  const now = new Date(nodeTime()).toISOString().replace(/[-:]|\.\d+/g, '');
  const date = now.slice(0, 8);
  const all = { ...headers, host: location.host, 'x-amz-date': now };
  if (caller.token) all['x-amz-security-token'] = caller.token;
  const names = Object.keys(all).sort();
  const lines = names.map((name) => `${name}:${all[name]}\n`).join('');
  const request = ['POST', '/', '', lines, names.join(';'), await sha256(body)].join('\n');
  const scope = `${date}/${region}/${service}/aws4_request`;
  const key = await signingKey(caller, scope);
  const signature = hex(await hmac(key, ['AWS4-HMAC-SHA256', now, scope, await sha256(request)].join('\n')));
  delete all.host; // the browser sends it
  const credential = `Credential=${caller.id}/${scope}, SignedHeaders=${names.join(';')}, Signature=${signature}`;
  return { ...all, authorization: `AWS4-HMAC-SHA256 ${credential}` };
}

/// Calls an operation, such as `call('kms', 'ListKeys', { Limit: 10 })`. Options: `quiet` keeps the call out of the command
/// line, and `signal` ends it. A call is repeated under the same invocation id, so that it changes nothing twice.
/// `command` replaces the command line, for calls that the AWS CLI does not have. conditional.js sets `ifMatch`.
/** @type {(service: string, operation: string, input?: object, options?: { quiet?: boolean, patient?: boolean, signal?: AbortSignal, command?: string, ifMatch?: string }) => Promise<any>} */
export async function call(service, operation, input = {}, { quiet = false, patient = true, signal, command, ifMatch } = {}) {
  const { target, version, isUnsigned, signedFor } = SERVICES[service];
  const action = ifMatch ? `${operation}IfMatch` : operation;
  wellFormed(input);
  const headers = target
    ? { 'content-type': 'application/x-amz-json-1.1', 'x-amz-target': `${target}.${action}` }
    : { 'content-type': 'application/x-www-form-urlencoded', accept: 'application/json' };
  const body = target ? JSON.stringify(input) : form({ Action: action, Version: version, ...input });
  if (ifMatch) headers['lockstep-if-match'] = ifMatch;
  if (!quiet && !isUnsigned && (command || !signedFor)) listeners.command(command ?? commandLine(service, operation, input));
  const invocation = crypto.randomUUID();
  const begun = Date.now();
  const { arn, region } = session; // a retry stays in its Region, also if the user changes to another one
  for (let attempt = 1; ; attempt++) {
    if (!isUnsigned) {
      await listeners.signing();
      if (!session.root || session.arn !== arn) {
        listeners.waiting(false);
        throw new Refusal('Signed out', 'The session of this request has ended.');
      }
    }
    const answer = await send(service, region, headers, body, invocation, attempt, signal);
    const isPassing = !answer.response || answer.response.status >= 500 || answer.code === 'ThrottlingException';
    if (answer.response && !isPassing) {
      listeners.waiting(false);
      if (answer.response.ok) return answer.value;
      if (isSkewed(answer) && attempt === 1) continue;
    } else if (patient && !signal?.aborted && Date.now() - begun < PATIENCE_MS) {
      if (attempt > 2) listeners.waiting(true);
      await new Promise((done) => setTimeout(done, Math.min(100 * 2 ** attempt, 1500)));
      continue;
    }
    listeners.waiting(false);
    const isExpired = /^(ExpiredToken|UnrecognizedClient|InvalidClientTokenId)/.test(answer.code);
    if (isExpired && (isUnsigned ? input.SignInToken && input.SignInToken === session.signIn?.token : session.arn === arn)) listeners.expired();
    const id = answer.response?.headers.get('x-amzn-requestid');
    throw new Refusal(answer.code, answer.message, { status: answer.response?.status, service, operation, id });
  }
}

async function send(service, region, headers, body, invocation, attempt, signal) {
  try {
    const all = SERVICES[service].isUnsigned ? { ...headers } : await signed(SERVICES[service].signedFor ?? service, region, headers, body);
    Object.assign(all, { 'amz-sdk-invocation-id': invocation, 'amz-sdk-request': `attempt=${attempt}` });
    const response = await fetch('/', { method: 'POST', headers: all, body, signal, credentials: 'omit', cache: 'no-store' });
    // A response that was cut short must not pass for an empty one.
    const received = await response.text();
    const value = response.ok ? JSON.parse(received || '{}') : errorIn(received);
    const loss = response.headers.get('x-lockstep-audit-loss');
    if (loss) value.AuditLoss = loss;
    if (response.ok) return { response, value: unwrapped(value) };
    const error = value.Error ?? value;
    const code = (error.Code ?? error.__type ?? `HTTP ${response.status}`).split('#').pop();
    return { response, code, message: error.Message ?? error.message };
  } catch (cause) {
    if (cause.name === 'AbortError') throw cause;
    return { code: 'No answer', message: 'No node answers at this address.' };
  }
}

/// The error of a proxy is not JSON.
function errorIn(body) {
  try {
    return JSON.parse(body) ?? {};
  } catch {
    return {};
  }
}

/// The result inside the envelope that AWS Query has: `{"XResponse": {"XResult": …}}`.
function unwrapped(value) {
  const [name, response] = Object.entries(value)[0] ?? [];
  return name?.endsWith('Response') && response?.ResponseMetadata ? response[name.replace(/Response$/, 'Result')] ?? {} : value;
}

/// Sets the clock after the node's, if the signature was refused for its time.
function isSkewed({ response, message }) {
  const date = Date.parse(response.headers.get('date'));
  if (!/Signature (expired|not yet current)/.test(message) || !date) return false;
  clockOffset = date - Date.now();
  return true;
}

/// The members of AWS Query: lists are `Name.member.1`.
function form(input) {
  const pairs = new URLSearchParams();
  const add = (name, value) => {
    if (Array.isArray(value)) value.forEach((item, index) => add(`${name}.member.${index + 1}`, item));
    else if (value && typeof value === 'object') for (const key in value) add(`${name}.${key}`, value[key]);
    else if (value !== undefined) pairs.append(name, value);
  };
  for (const name in input) add(name, input[name]);
  return pairs.toString();
}

/// All pages of a list: `all('kms', 'ListAliases', {}, 'Aliases')`.
/** @type {(service: string, operation: string, input: object, member: string, options?: { max?: number, quiet?: boolean, patient?: boolean }) => Promise<any[]>} */
export async function all(service, operation, input, member, { max = Infinity, ...options } = {}) {
  const found = [];
  for (let next = {}; found.length < max; ) {
    const page = await call(service, operation, { ...input, ...next }, options);
    found.push(...(page[member] ?? []));
    options = { ...options, quiet: true };
    if (page.NextToken) next = { NextToken: page.NextToken };
    else if (page.NextMarker || page.Marker) next = { Marker: page.NextMarker ?? page.Marker };
    else break;
  }
  return found;
}

export const arnOf = (service, resource) => `arn:${session.arn.split(':')[1]}:${service}:${service === 'iam' ? '' : session.region}:${session.account}:${resource}`;

const kebab = (name) => name.replace(/([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3-$2$4').toLowerCase();
export const quoted = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/// The AWS CLI's form of a call. Secret values are files there.
function commandLine(service, operation, input) {
  if (service === 'lockstep') return 'lockstep status';
  const words = ['aws', service, kebab(operation)];
  for (const [name, value] of Object.entries(input)) {
    if (value === undefined || name === 'ClientRequestToken') continue;
    const flag = kebab(name);
    if (name in HIDDEN) words.push(`--${flag}`, HIDDEN[name]);
    else if (typeof value === 'boolean') words.push(value ? `--${flag}` : `--no-${flag}`);
    else if (Array.isArray(value) && value.every((item) => typeof item !== 'object')) words.push(`--${flag}`, ...value.map((item) => quoted(String(item))));
    else words.push(`--${flag}`, quoted(typeof value === 'object' ? JSON.stringify(value) : String(value)));
  }
  return [...words, '--region', session.region, '--endpoint-url', location.origin].join(' ');
}

export const toBase64 = (value) => btoa(Array.from(text.encode(wellFormed(value)), (byte) => String.fromCharCode(byte)).join(''));
/// The text in base64; `undefined` if the bytes are not text.
export function fromBase64(value) {
  const bytes = Uint8Array.from(atob(value), (letter) => letter.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
