// What can be done with a counterexample: see it in the timeline, take its drawing or its calls along.

import { button, copy, download, el } from './dom';
import { nothing, type Model } from './model';
import type { Timeline } from './timeline';

export function counterexamples(model: Model, timeline: Timeline): void {
  for (const finding of document.querySelectorAll<HTMLElement>('.finding')) {
    const show = button('Show the window in the timeline', 'From the last good moment to the first symptom', () => {
      void model.apply({ ...nothing }).then(() => {
        const op = model.names.find(Number(finding.dataset.op));
        const calls = model.meta.failures.find((failure) => failure.offending === op)?.calls ?? [op];
        timeline.focusOn(Number(finding.dataset.from), Number(finding.dataset.to), op < 0 ? [] : calls, op);
        if (finding.dataset.to) model.point(Number(finding.dataset.to));
      });
    });
    finding.append(el('div', { class: 'toolbar screen-only' }, show));
  }
  document.querySelectorAll<HTMLElement>('.counterexample figure .scroll').forEach(showFailure);
  document.querySelectorAll('article.counterexample').forEach((article, n) => {
    const failure = model.meta.failures[n];
    const figure = article.querySelector('figure');
    if (!failure || !figure) return;
    const bar = el('div', { class: 'toolbar screen-only', role: 'group', 'aria-label': `Counterexample ${n + 1}` });
    bar.append(button('Show in the timeline', 'Its operations, and only their key and clients', () => void timeline.focusOnFailure(n)));
    const svg = figure.querySelector('svg');
    if (svg) bar.append(button('Download the drawing', 'As SVG', () => download(`counterexample-${n + 1}.svg`, 'image/svg+xml', new XMLSerializer().serializeToString(svg))));
    const calls = button('Copy the calls', 'As JSON', () => void copy(JSON.stringify(table(article), null, 1), calls));
    bar.append(calls);
    const history = article.querySelector('details.fixture pre')?.textContent;
    if (history) {
      const fixture = button('Copy as a test', 'As a history of its own, which clew check finds invalid again', () => void copy(history, fixture));
      bar.append(fixture);
    }
    (article.querySelector('figure.narrow') ?? figure).after(bar);
  });
}

// Where a drawing is wider than its window, the call that fits nowhere is in view, not the first.
function showFailure(scroller: HTMLElement): void {
  const show = (): void => {
    const bad = [...scroller.querySelectorAll('rect.bad')].at(-1)?.getBoundingClientRect();
    const box = scroller.getBoundingClientRect();
    if (bad && bad.width > 0) scroller.scrollLeft += (bad.left + bad.right - box.left - box.right) / 2;
  };
  show();
  scroller.closest('details')?.addEventListener('toggle', show, { once: true });
}

function table(article: Element): Record<string, string>[] {
  const found = [...article.querySelectorAll('table')].at(-1);
  const names = [...(found?.tHead?.rows[0]?.cells ?? [])].map((cell) => cell.textContent ?? '');
  return [...(found?.tBodies[0]?.rows ?? [])].map((row) => Object.fromEntries([...row.cells].map((cell, i) => [names[i], cell.textContent ?? ''])));
}
