// The editor of a role's trust policy.

import { refresh } from './app.js';
import { call } from './aws.js';
import { indented } from './json_text.js';
import { editor } from './policy.js';
import { PolicyBase } from './policy_base.js';
import { notice, section } from './ui.js';

/** @typedef {{ RoleName: string, Arn: string, AssumeRolePolicyDocument: string }} Role */

/** @param {Role} role */
const documentOf = ({ AssumeRolePolicyDocument: text }) => (text.startsWith('%') ? decodeURIComponent(text) : text);

/**
 * With the reason `why`, the policy is only shown.
 * @type {(role: Role, why?: string) => HTMLElement}
 */
export function trustSection(role, why) {
  const { RoleName } = role;
  const read = async () => documentOf((await call('iam', 'GetRole', { RoleName }, { quiet: true })).Role);
  const base = new PolicyBase('iam', documentOf(role), read);
  /** @param {string} PolicyDocument */
  const save = async (PolicyDocument) => {
    await base.write('UpdateAssumeRolePolicy', { RoleName, PolicyDocument });
    notice('The trust policy is saved.');
    await refresh();
  };

  const about = why ?? 'Decides who can assume the role. A change does not end the sessions that exist.';
  return section('Trust policy', about, editor(indented(base.document), { service: 'sts', arn: role.Arn, save: !why && save, text: 'Save trust policy', example: undefined }));
}
