// The dialog "New application". An application is only its paths, so nothing is stored before its first value.

import { go } from './app.js';
import { checkedAddress, hrefOf } from './application_address.js';
import { ask, field, h, InputError } from './ui.js';

const KINDS = [['Parameter', 'Parameters, such as /dev/shop/PORT'], ['Secret', 'One JSON secret each, such as dev/shop']];
/** One part of a path. */
const PART = /^[\w.-]+$/;

export function askForApplication() {
  const content = [
    field('Name', 'name', { required: true, class: 'mono', placeholder: 'shop' }),
    field('Environments', 'environments', { value: 'dev, staging, prod', class: 'mono', hint: 'In the order of promotion. Without any, the name alone is the path.' }),
    field('Stored as', 'kind', { options: KINDS }),
    h('p', { class: 'muted' }, 'Nothing is stored until you import or add its first value.'),
  ];

  /** @type {string | undefined} The page takes the focus, so it opens once the dialog has closed. */
  let href;
  /** @param {{ name: string, environments?: string, kind: import('./application_address.js').Kind }} values */
  const choose = ({ name, environments = '', kind }) => {
    const application = name.trim();
    if (!application) throw new InputError('Enter a name.');
    const stages = environments.split(/[\s,]+/).filter(Boolean);
    const invalid = [application, ...stages].find((part) => !PART.test(part));
    if (invalid) throw new InputError(`${invalid} is not a valid name. A name has letters, digits and . _ -`);

    const names = stages.length ? stages.map((stage) => `${stage}/${application}`) : [application];
    href = hrefOf(checkedAddress(kind, kind === 'Secret' ? names : names.map((path) => `/${path}`)));
  };
  ask('New application', 'Continue', content, choose, { closed: () => href && go(href) });
}
