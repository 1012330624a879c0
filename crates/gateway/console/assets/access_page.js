// The page "Access": grants, people, their histories and their offboarding, as in `lockstep access`.

import { whyClosed } from './may.js';
import { head, tabs, to, wide } from './ui.js';

/** @type {(path: string[], query: URLSearchParams) => Promise<Element[]>} */
export async function page([part], query) {
  const person = query.get('person');
  if (part === 'offboard' && person) return (await import('./access_offboard.js')).offboardingPage(person);

  const top = [
    head('Access', { crumbs: [['IAM']], below: 'Other policies can allow access too. The tab “Readers” of a secret, parameter or key lists all who have it.' }),
    tabs([['Grants', to('access')], ['People', to('access', 'people')], ['A person’s history', to('access', 'history'), whyClosed('trail')]]),
  ];
  if (part === 'history') return [...top, (await import('./access_history.js')).historyForm(person)];
  if (part === 'people') return [...top, ...(await (await import('./access_people.js')).peopleView())];
  return [...top, wide(await (await import('./access_grants.js')).grantsView())];
}
