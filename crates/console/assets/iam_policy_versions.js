// The versions of a customer managed policy. IAM keeps five, and deletes a policy only if it has one.

import { all, call } from './aws.js';
import { go, refresh } from './app.js';
import { indented } from './json_text.js';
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

/**
 * Saves a document as the default version. If the policy has no room for it, offers to delete the oldest version.
 * @param {string} PolicyArn
 * @param {string} PolicyDocument
 */
export async function saveVersion(PolicyArn, PolicyDocument) {
  const save = async () => {
    await call('iam', 'CreatePolicyVersion', { PolicyArn, PolicyDocument, SetAsDefault: true });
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
    await offerToReplace(PolicyArn, oldest, save);
  }
}

/**
 * @param {string} PolicyArn
 * @param {Version} oldest
 * @param {() => Promise<void>} save
 */
async function offerToReplace(PolicyArn, { VersionId, CreateDate }, save) {
  const { PolicyVersion } = await call('iam', 'GetPolicyVersion', { PolicyArn, VersionId }, quiet);
  const document = PolicyVersion.Document.startsWith('%') ? decodeURIComponent(PolicyVersion.Document) : PolicyVersion.Document;
  const content = [
    h('p', {}, `A policy keeps ${VERSIONS_MAX} versions. The oldest one that is not in effect is ${VersionId}, saved `, time(CreateDate), '. Deleting it cannot be undone.'),
    h('details', {}, h('summary', {}, `Show ${VersionId}`), h('pre', { class: 'secret', tabindex: '0' }, indented(document))),
  ];
  ask('Delete the oldest version?', `Delete ${VersionId} and save`, content, async () => {
    await deleteVersion(PolicyArn, VersionId);
    await save();
  });
}

/**
 * A version that is already deleted is no error, so that the dialog can be submitted again.
 * @param {string} PolicyArn
 * @param {string} VersionId
 */
async function deleteVersion(PolicyArn, VersionId) {
  await call('iam', 'DeletePolicyVersion', { PolicyArn, VersionId }).catch((cause) => {
    if (cause.code !== 'NoSuchEntity') throw cause;
  });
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
    if (!isInUse) for (const { VersionId } of await previousVersions(PolicyArn)) await deleteVersion(PolicyArn, VersionId);
    await call('iam', 'DeletePolicy', { PolicyArn });
    await go(to('iam', 'policies'));
  };
  ask('Delete this policy?', 'Delete', [h('p', {}, 'All its versions are deleted. This cannot be undone.')], remove, { kind: 'danger' });
}
