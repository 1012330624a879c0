// The bar with the jobs on one whole environment: the command that runs a program with its values, the import and the export.

import { hrefOf } from './application_address.js';
import { quoted, session } from './aws.js';
import { copyButton, h, link } from './ui.js';

/** @typedef {import('./application_address.js').Address} Address */
/** @typedef {import('./application_environment.js').Environment} Environment */

/** @type {(address: Address, environments: Environment[]) => { element: HTMLElement, draw: () => void }} */
export function usageBar(address, environments) {
  const options = environments.map(({ path }) => h('option', {}, path));
  const choice = h('select', { class: 'mono', 'aria-label': 'Environment', hidden: options.length === 1, onchange: () => draw() }, options);
  const files = h('div', { class: 'row' });
  const line = h('code', {});
  const element = h('div', { class: 'usage', role: 'group', 'aria-label': 'Run, import or export an environment' },
    h('div', { class: 'row' }, choice, files),
    h('div', {},
      h('p', { class: 'run' }, line, copyButton(() => line.textContent, 'the command')),
      h('p', { class: 'small muted' }, 'This runs a command with these values as variables. ', h('code', {}, 'lockstep setup APPLICATION'), ' writes a project file that remembers the options.')));

  const draw = () => {
    const environment = environments[choice.selectedIndex];
    /** @param {string} job */
    const hrefOfJob = (job) => `${hrefOf(address, job)}&${new URLSearchParams({ environment: environment.path })}`;
    files.replaceChildren(link('Import…', hrefOfJob('import'), '', environment.why.write), link('Export…', hrefOfJob('export'), '', environment.why.read));
    // A browser would break a line between the two hyphens of an option.
    line.replaceChildren(...commandOf(environment).flatMap((word) => [' ', h('span', {}, word)]).slice(1));
  };
  return { element, draw };
}

/**
 * Returns its words, quoted for a shell.
 * @param {Environment} environment
 */
function commandOf({ kind, path }) {
  const option = kind === 'Secret' ? '--secret' : '--path';
  // As a word of its own, a name that begins with - would be an option, and zsh would expand one that begins with =.
  const source = /^[-=]/.test(path) ? [`${option}=${path}`] : [option, path];
  const words = ['lockstep', 'exec', ...source, '--region', session.region, '--endpoint', location.origin, '--', 'COMMAND'];
  return words.map(quoted);
}
