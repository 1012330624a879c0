// Edits the tags of a secret. Only changed tags are sent, so that others' changes to the rest stay.

import { refresh } from './app.js';
import { call } from './aws.js';
import { Pairs } from './secret_pairs.js';
import { tagsOf } from './secret_state.js';
import { ask, button, h, notice } from './ui.js';

/** AWS's limit for the tags of a secret. */
const TAGS_MAX = 50;

/** @param {import('./secret_state.js').Secret} secret */
export function editTags(secret) {
  const SecretId = secret.ARN;
  const before = new Map(tagsOf(secret).map(({ Key, Value = '' }) => [Key, Value]));
  const pairs = new Pairs();
  pairs.set(JSON.stringify(Object.fromEntries(before)));
  const about = h('p', { class: 'muted' }, 'Tags are not encrypted, and policies can depend on them.');
  ask('Edit tags', 'Save tags', [about, pairs.element, h('div', {}, button('Add tag', () => pairs.addAndFocus(), { kind: 'slim' }))], async () => {
    const after = new Map(Object.entries(JSON.parse(pairs.text())));
    const Tags = [...after].filter(([key, value]) => before.get(key) !== value).map(([Key, Value]) => ({ Key, Value }));
    const TagKeys = [...before.keys()].filter((key) => !after.has(key));
    const tag = () => Tags.length && call('secretsmanager', 'TagResource', { SecretId, Tags });
    const untag = () => TagKeys.length && call('secretsmanager', 'UntagResource', { SecretId, TagKeys });
    // Adding comes first unless it needs the room, so that a rejected tag removes nothing.
    const needsRoom = after.size <= TAGS_MAX && after.size + TagKeys.length > TAGS_MAX;
    for (const step of needsRoom ? [untag, tag] : [tag, untag]) await step();
    notice('The tags are saved.');
    await refresh();
  });
}
