// The nodes' logs, all lines of them, on the same clock as the timeline.

import { readLogs } from './data';
import { el } from './dom';
import { duration, grouped } from './format';
import type { Model } from './model';

const mostRows = 400;
type Line = Awaited<ReturnType<typeof readLogs>>[number];

export async function logs(model: Model, table: HTMLTableElement): Promise<void> {
  const lines = await readLogs();
  const body = table.tBodies[0];
  if (!body || lines.length === 0) return;
  const select = (label: string, values: string[]): [HTMLSelectElement, HTMLElement] => {
    const field = el('select', {}, el('option', { value: '' }, 'all'), ...values.map((value) => el('option', { value }, value)));
    return [field, el('label', {}, `${label} `, field)];
  };
  const sources = [...new Set(lines.map((line) => line[0]))].sort();
  const [node, nodeLabel] = select('Node', sources);
  const [level, levelLabel] = select('Level', [...new Set(lines.map((line) => line[3]))].filter((one) => one !== '').sort());
  const words = el('input', { type: 'search', placeholder: 'leader, timeout \u2026' });
  const follow = el('input', { type: 'checkbox', checked: true });
  const count = el('output', { class: 'matching' });
  const form = el('form', { class: 'filters screen-only', role: 'search', 'aria-label': 'Filter the logs' },
    nodeLabel, levelLabel, el('label', {}, 'Search ', words), el('label', {}, follow, ' follow the timeline'), count);
  form.addEventListener('submit', (event) => event.preventDefault());
  const scroller = table.closest<HTMLElement>('.scroll');
  scroller?.before(fullLogs(sources), form);
  scroller?.classList.add('log-window');

  const passes = (line: Line): boolean =>
    (node.value === '' || line[0] === node.value) && (level.value === '' || line[3] === level.value) &&
    (words.value === '' || line[4].toLowerCase().includes(words.value.toLowerCase()));
  let chosen = { at: NaN, what: '' }; // It counts while it is in view.
  const moment = (): typeof chosen => {
    if (chosen.at >= model.from && chosen.at <= model.to) return chosen;
    // With the whole run in view, the symptom is what matters.
    if (model.isWhole() && table.dataset.symptom) return { at: Number(table.dataset.symptom), what: 'the first symptom' };
    return { at: (model.from + model.to) / 2, what: 'the middle of the view' };
  };
  const marker = el('tr', { class: 'moment' });
  let found: Line[] = [];
  let drawn: { at: number; row: HTMLTableRowElement }[] = [];
  const show = (): void => {
    found = lines.filter(passes);
    const middle = moment().at;
    const nearest = found.findIndex((line) => line[1] >= middle);
    const first = Math.max(0, Math.min((nearest < 0 ? found.length : nearest) - mostRows / 2, found.length - mostRows));
    drawn = found.slice(first, first + mostRows).map((line) => ({ at: line[1], row: rowOf(model, line) }));
    body.replaceChildren(...drawn.map(({ row }) => row));
    count.textContent = `${grouped(found.length)} lines${found.length > drawn.length ? `, the ${drawn.length} nearest in time shown` : ''}`;
    point();
  };
  const point = (): void => {
    const { at, what } = moment();
    for (const { at: time, row } of drawn) row.classList.toggle('seen', time >= model.from && time <= model.to);
    marker.replaceChildren(el('td', { class: 'num' }, seconds(at)),
      el('td', { colspan: 4 }, `\u25c2 ${what}${gap(model, found, at, found.length < lines.length)}`));
    body.insertBefore(marker, drawn.find((line) => line.at >= at)?.row ?? null);
    if (follow.checked && scroller) scroller.scrollTop = marker.offsetTop - scroller.clientHeight / 2;
  };
  form.addEventListener('input', () => model.filterLogs({ node: node.value, level: level.value, text: words.value }));
  let pending = 0;
  model.listen((change) => {
    if (change === 'logs') {
      for (const [field, value] of [[node, model.logFilter.node], [level, model.logFilter.level], [words, model.logFilter.text]] as const) {
        if (field.value !== value) field.value = value;
        if (field.value !== value) field.value = ''; // An address may name what this run lacks.
      }
      show();
      return;
    }
    if (change === 'cursor') {
      const isSymptom = model.findings.some((finding) => finding.at === model.cursor);
      chosen = { at: model.cursor, what: isSymptom ? 'the first symptom' : 'the selected moment' };
    }
    if (change === 'selection' && model.selected >= 0)
      chosen = { at: model.ops.start[model.selected], what: `op ${model.names.index(model.selected)} begins` };
    if (change === 'filter') return;
    window.clearTimeout(pending);
    pending = window.setTimeout(follow.checked ? show : point, 200);
  });
  show();
}

const seconds = (at: number): string => `${(at / 1e6).toFixed(3)} s`;

// The page has only some stretches of the logs, so the lines beside a moment may be far from it.
function gap(model: Model, lines: Line[], at: number, isFiltered: boolean): string {
  const next = lines.findIndex((line) => line[1] >= at);
  const before = (next < 0 ? lines.at(-1) : lines[next - 1])?.[1];
  const after = lines[next]?.[1];
  const nearest = Math.min(at - (before ?? -Infinity), (after ?? Infinity) - at);
  if (lines.length === 0 || nearest <= Math.min((model.to - model.from) / 2, 1e6)) return '';
  const sides = [before === undefined ? '' : `${duration(at - before)} earlier`, after === undefined ? '' : `${duration(after - at)} later`];
  return `. This page has no ${isFiltered ? 'matching ' : ''}line from then, only from ${sides.filter((side) => side !== '').join(' and ')}. The full logs may have more.`;
}

// A source is "n1", or "n1/SERVICE" on a node with several logs.
function fullLogs(sources: string[]): HTMLElement {
  const links = sources.flatMap((source) => {
    const [node, service] = source.split('/').map(encodeURIComponent);
    return [' ', el('a', { href: `nodes/${node}/${service ? `${service}.log` : 'log'}` }, source)];
  });
  return el('p', { class: 'full-logs screen-only' }, 'Full logs:', ...links, ' ',
    el('span', { class: 'note' }, 'If the run is compressed, open them through clew serve.'));
}

// The folder also has the logs of which the page has no line.
export function linkLogFolder(): void {
  const text = document.querySelector('#logs > p')?.firstChild;
  if (!(text instanceof Text) || !text.data.includes('nodes/')) return;
  const name = text.splitText(text.data.indexOf('nodes/'));
  name.splitText('nodes/'.length);
  name.replaceWith(el('a', { href: 'nodes/' }, 'nodes/'));
}

function rowOf(model: Model, [node, at, offset, level, text]: Line): HTMLTableRowElement {
  const time = el('button', { type: 'button', class: 'link', title: 'Show this moment in the timeline' }, seconds(at));
  time.addEventListener('click', () => {
    if (at < model.from || at > model.to) {
      const half = (model.to - model.from) / 2;
      model.look(at - half, at + half);
    }
    model.point(at);
  });
  return el('tr', { class: /^(warn|error|fatal|panic|dpanic)/.test(level) ? 'unsure' : '' },
    el('td', { class: 'num' }, time), el('td', {}, node), el('td', {}, level), el('td', { class: 'code' }, text),
    el('td', { class: 'num' }, Math.abs(offset) < 1000 ? '' : `${offset < 0 ? '-' : '+'}${duration(Math.abs(offset))}`));
}
