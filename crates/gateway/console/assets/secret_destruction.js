// Destroys one version of a secret, after a confirmation.

import { refresh } from './app.js';
import { call, quoted, session } from './aws.js';
import { ask, check, h, notice, time } from './ui.js';

/**
 * @param {string} SecretId
 * @param {import('./secret_versions.js').Version} version
 */
export async function askToDestroy(SecretId, { VersionId, CreatedDate }) {
  // Ask only about what the server would do.
  await call('LockstepSecretVersions', 'DestroySecretVersion', { SecretId, VersionId, DryRun: true }).catch((cause) => {
    if (cause.code === 'UnknownOperationException') cause.message = 'The cluster cannot destroy versions until all of its nodes are upgraded.';
    throw cause;
  });
  const content = [
    h('p', {}, 'No call will return version ', h('code', {}, VersionId), ', stored ', time(CreatedDate), '.'),
    h('p', {}, 'Earlier backups still hold the value. If it has leaked, also revoke it where it is accepted.'),
    check('I understand that this cannot be undone', 'understood', { required: true }),
  ];
  const destroy = async () => {
    const command = `lockstep secret destroy --region ${session.region} ${quoted(SecretId)} ${quoted(VersionId)}`;
    await call('LockstepSecretVersions', 'DestroySecretVersion', { SecretId, VersionId }, { command });
    notice('The version is destroyed.');
    await refresh();
  };
  ask('Destroy this version?', 'Destroy', content, destroy, { kind: 'danger' });
}
