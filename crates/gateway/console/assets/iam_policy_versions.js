// The versions of a customer managed policy. IAM keeps five, and deletes a policy only if it has one.

import { all, call } from './aws.js';
import { go, refresh } from './app.js';
import { indented } from './json_text.js';
import { PolicyBase } from './policy_base.js';
import { ask, h, notice, time, to } from './ui.js';

/** @typedef {{ VersionId: string, IsDefaultVersion: boolean, CreateDate: string }} Version */

const VERSIONS_MAX = 5;
const quiet = { quiet: true };

/**
 * The versions that are not in effect, the oldest first.
 * @param {string} PolicyArn
 */
async function previousVersions(PolicyArn) {
  /** @type {Version[]} */
  const versions = await all('iam', 'ListPolicyVersions', { PolicyArn }, 'Versions', quiet);
  return versions.filter((one) => !one.IsDefaultVersion).reverse();
}

/** @type {(PolicyArn: string, VersionId: string) => Promise<string>} */
async function documentOf(PolicyArn, VersionId) {
  const { Document } = (await call('iam', 'GetPolicyVersion', { PolicyArn, VersionId }, quiet)).PolicyVersion;
  return Document.startsWith('%') ? decodeURIComponent(Document) : Document;
}

/** @type {(PolicyArn: string, document: string) => PolicyBase} */
export function baseOf(PolicyArn, document) {
  return new PolicyBase('iam', document, async () => {
    const { Policy } = await call('iam', 'GetPolicy', { PolicyArn }, quiet);
    return documentOf(PolicyArn, Policy.DefaultVersionId);
  });
}

/**
 * Saves a document as the default version. If the policy has no room for it, offers to delete the oldest version.
 * @param {PolicyBase} base
 * @param {string} PolicyArn
 * @param {string} PolicyDocument
 */
export async function saveVersion(base, PolicyArn, PolicyDocument) {
  const save = async () => {
    await base.write('CreatePolicyVersion', { PolicyArn, PolicyDocument, SetAsDefault: true });
    notice('The policy is saved.');
    await refresh();
  };
  try {
    await save();
  } catch (/** @type {any} */ cause) {
    // IAM validates the document before it counts versions, so no version is deleted for an invalid one. Its size has the same code.
    if (cause.code !== 'LimitExceeded' || !/versions/.test(cause.message)) throw cause;
    const [oldest] = await previousVersions(PolicyArn);
    if (!oldest) throw cause;
    await offerToReplace(base, PolicyArn, oldest, save);
  }
}

/**
 * @param {PolicyBase} base
 * @param {string} PolicyArn
 * @param {Version} oldest
 * @param {() => Promise<void>} save
 */
async function offerToReplace(base, PolicyArn, { VersionId, CreateDate }, save) {
  const document = await documentOf(PolicyArn, VersionId);
  const content = [
    h('p', {}, `A policy keeps ${VERSIONS_MAX} versions. The oldest one that is not in effect is ${VersionId}, saved `, time(CreateDate), '. Deleting it cannot be undone.'),
    h('details', {}, h('summary', {}, `Show ${VersionId}`), h('pre', { class: 'secret', tabindex: '0' }, indented(document))),
  ];
  ask('Delete the oldest version?', `Delete ${VersionId} and save`, content, async () => {
    await base.write('DeletePolicyVersion', { PolicyArn, VersionId }).catch(ignoreDeleted);
    await save();
  });
}

/**
 * A version that is already deleted is no error, so that the dialog can be submitted again.
 * @param {{ code?: string }} cause
 */
function ignoreDeleted(cause) {
  if (cause.code !== 'NoSuchEntity') throw cause;
}

/**
 * Deletes a policy with its versions, after a confirmation.
 * @param {string} PolicyArn
 */
export function askToDeletePolicy(PolicyArn) {
  const remove = async () => {
    const { Policy } = await call('iam', 'GetPolicy', { PolicyArn }, quiet);
    // IAM rejects the deletion of a policy in use, which must then keep its versions.
    const isInUse = Policy.AttachmentCount > 0 || Policy.PermissionsBoundaryUsageCount > 0;
    if (!isInUse) for (const { VersionId } of await previousVersions(PolicyArn)) await call('iam', 'DeletePolicyVersion', { PolicyArn, VersionId }).catch(ignoreDeleted);
    await call('iam', 'DeletePolicy', { PolicyArn });
    await go(to('iam', 'policies'));
  };
  ask('Delete this policy?', 'Delete', [h('p', {}, 'All its versions are deleted. This cannot be undone.')], remove, { kind: 'danger' });
}
