// Takes a space-time diagram along. The wide drawing is the one for a paper, whatever the window.

import { button, download, el } from './dom';

export function diagrams(): void {
  document.querySelectorAll('figure.space-time').forEach((figure, n) => {
    const svg = figure.querySelector('.broad svg');
    if (!svg) return;
    const save = (): void => download(`space-time-${n + 1}.svg`, 'image/svg+xml', new XMLSerializer().serializeToString(svg));
    figure.after(el('div', { class: 'toolbar' }, button('Download as SVG', 'The diagram with its legend', save)));
  });
}
