// The view in the address: #t=14.18-14.24&key=17&op=35192 opens the same place again.
// With &at=faults, the reader had gone on to that section.

import { nothing, type Filter, type LogFilter, type Model } from './model';

const names: (keyof Filter)[] = ['key', 'f', 'outcome', 'node', 'client', 'text'];
const logNames: (keyof LogFilter)[] = ['node', 'level', 'text'];

function written(model: Model): string {
  const parts: string[] = [];
  if (!model.isWhole()) parts.push(`t=${(model.from / 1e6).toFixed(6)}-${(model.to / 1e6).toFixed(6)}`);
  for (const name of names) if (model.filter[name] !== '') parts.push(`${name}=${encodeURIComponent(model.filter[name])}`);
  for (const name of logNames) if (model.logFilter[name] !== '') parts.push(`log-${name}=${encodeURIComponent(model.logFilter[name])}`);
  if (model.unfolded) parts.push(`lanes=${model.unfolded.join(',')}`);
  if (model.selected >= 0) parts.push(`op=${model.names.index(model.selected)}`);
  return parts.join('&');
}

export function linkTo(model: Model, section = 'timeline'): string {
  const view = written(model);
  const hash = view === '' ? section : section === 'timeline' ? view : `${view}&at=${section}`;
  return `${location.href.split('#')[0]}#${hash}`;
}

// Returns the id of the section to show; null if the address names no view.
export async function open(model: Model, hash: string): Promise<string | null> {
  if (!hash.includes('=')) return null;
  const given = new URLSearchParams(hash.replace(/^#/, '').replace(/\+/g, '%2B'));
  const filter = { ...nothing };
  for (const name of names) filter[name] = given.get(name) ?? '';
  await model.apply(filter);
  model.filterLogs({ node: given.get('log-node') ?? '', level: given.get('log-level') ?? '', text: given.get('log-text') ?? '' });
  model.fold(given.get('lanes')?.split(',').map(Number) ?? []);
  const op = given.get('op');
  const selected = op === null ? -1 : model.names.find(Number(op));
  const span = /^(\d*\.?\d+)-(\d*\.?\d+)$/.exec(given.get('t') ?? '');
  if (span) {
    model.look(Number(span[1]) * 1e6, Number(span[2]) * 1e6);
  } else if (selected >= 0) {
    const { ops } = model;
    const end = ops.end[selected] === ops.end[selected] ? ops.end[selected] : ops.start[selected];
    const around = Math.max(10 * (end - ops.start[selected]), 5000);
    model.look(ops.start[selected] - around, end + around);
  }
  model.select(selected);
  return given.get('at') ?? 'timeline';
}

export function keepInAddress(model: Model, goTo: (section: string) => void): void {
  let pending = 0;
  model.listen((change) => {
    if (change === 'cursor') return;
    window.clearTimeout(pending);
    pending = window.setTimeout(() => {
      if (written(model) !== '' || location.hash.includes('=')) history.replaceState(null, '', linkTo(model, change === 'logs' ? 'logs' : 'timeline'));
    }, 250);
  });
  window.addEventListener('hashchange', () => {
    const hash = location.hash.slice(1);
    if (hash.includes('=')) {
      void open(model, hash).then((section) => section && goTo(section));
    } else if (written(model) !== '') { // A link to a section has replaced the view in the address.
      window.clearTimeout(pending);
      history.replaceState(null, '', linkTo(model, hash || 'timeline'));
    }
  });
}
