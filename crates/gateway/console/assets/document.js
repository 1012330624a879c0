// Pages of the documentation: the theme that was chosen in the console, and a button that copies a block of code.

import { copyButton, h } from './ui.js';

const theme = localStorage.getItem('theme');
if (theme) document.documentElement.dataset.theme = theme;

for (const block of document.querySelectorAll('.document pre')) {
  const place = h('div', { class: 'code' });
  block.replaceWith(place);
  place.append(block, copyButton(block.textContent, 'this text'));
}
// What is wider than the page scrolls by keys, too.
for (const place of document.querySelectorAll('.document :is(pre, table)')) {
  if (place.scrollWidth > place.clientWidth) place.tabIndex = 0;
}
