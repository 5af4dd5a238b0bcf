// What all parts of the page look at: the run, the stretch of time in view, what is filtered and
// what is selected. Whoever changes it tells the others.

import { FAIL, INFO, OK, REFUSED, isListed, laneOf, outcomes, type Finding, type Meta, type Operations } from './data';
import { Names } from './names';

export interface Filter { key: string; f: string; outcome: string; node: string; client: string; text: string }
export const nothing: Filter = { key: '', f: '', outcome: '', node: '', client: '', text: '' };
export interface LogFilter { node: string; level: string; text: string }
export type Change = 'view' | 'filter' | 'selection' | 'cursor' | 'logs';

const shortest = 20; // Microseconds in view.

export class Model {
  from = 0;
  to: number;
  filter: Filter = { ...nothing };
  matches: Uint8Array | null = null; // 1 for each operation that passes; null: all do.
  matching: number;
  logFilter: LogFilter = { node: '', level: '', text: '' };
  selected = -1;
  unfolded: number[] | null = null; // The lanes that are drawn, ascending; null: all.
  cursor = NaN; // A moment that is pointed out in all parts.
  readonly names: Names;
  readonly failing: Set<number>; // Operations of counterexamples.
  readonly misfits: Set<number>;
  private readonly listeners: ((change: Change) => void)[] = [];

  constructor(readonly meta: Meta, readonly ops: Operations, readonly findings: Finding[]) {
    this.to = ops.until;
    this.matching = ops.count;
    this.names = new Names(ops, meta);
    this.failing = new Set(meta.failures.flatMap((failure) => failure.calls));
    this.misfits = new Set(meta.failures.flatMap((failure) => failure.misfits));
  }

  listen(listener: (change: Change) => void): void {
    this.listeners.push(listener);
  }

  private tell(change: Change): void {
    for (const listener of this.listeners) listener(change);
  }

  look(from: number, to: number): void {
    if (!Number.isFinite(from + to)) return;
    const width = Math.min(Math.max(to - from, shortest), this.ops.until);
    const middle = (from + to) / 2;
    this.from = Math.min(Math.max(middle - width / 2, 0), this.ops.until - width);
    this.to = this.from + width;
    this.tell('view');
  }

  // Brings the operations that pass the filter into view. Returns the first; -1 if there is none.
  lookAtMatches(): number {
    const { ops } = this;
    let first = -1;
    let last = 0;
    for (let i = 0; i < ops.count; ++i) {
      if (!this.passes(i)) continue;
      if (first < 0 || ops.start[i] < ops.start[first]) first = i;
      last = Math.max(last, ops.end[i] || ops.start[i]);
    }
    if (first < 0) return -1;
    const around = Math.max((last - ops.start[first]) * 0.05, 1000);
    this.fold([]);
    this.look(ops.start[first] - around, last + around);
    return first;
  }

  showsAMatch(): boolean {
    return this.ops.start.some((at, i) => at >= this.from && at <= this.to && this.passes(i) && (this.unfolded?.includes(this.lane(i)) ?? true));
  }

  zoom(factor: number, around = this.focus()): void {
    this.look(around - (around - this.from) * factor, around + (this.to - around) * factor);
  }

  // The middle of what is in view of the selected operation, or else of the view.
  private focus(): number {
    const { ops, selected } = this;
    if (selected >= 0) {
      const from = Math.max(ops.start[selected], this.from);
      const to = Math.min(ops.end[selected] || ops.start[selected], this.to);
      if (from <= to) return (from + to) / 2;
    }
    return (this.from + this.to) / 2;
  }

  isWhole(): boolean {
    return this.from <= 0 && this.to >= this.ops.until;
  }

  pan(share: number): void {
    const by = (this.to - this.from) * share;
    this.look(this.from + by, this.to + by);
  }

  whole(): void {
    this.look(0, this.ops.until);
  }

  // Folds all lanes but these away; with none, shows all again.
  fold(lanes: number[]): void {
    const known = [...new Set(lanes)].filter((lane) => Number.isInteger(lane) && lane >= 0 && lane < this.meta.lanes.length);
    this.unfolded = known.length === 0 ? null : known.sort((a, b) => a - b);
    this.tell('view');
  }

  point(at: number): void {
    this.cursor = at;
    this.tell('cursor');
  }

  // Selects operation i, -1 for none, and brings it into view where it is not.
  select(i: number): void {
    this.selected = i;
    if (i >= 0 && this.unfolded && !this.unfolded.includes(this.lane(i))) this.fold([...this.unfolded, this.lane(i)]);
    if (i >= 0 && (this.ops.start[i] < this.from || this.ops.start[i] > this.to)) {
      const half = (this.to - this.from) / 2;
      this.look(this.ops.start[i] - half, this.ops.start[i] + half);
    }
    this.tell('selection');
  }

  async apply(filter: Filter): Promise<void> {
    this.filter = filter;
    if (filter.text !== '') await this.names.loadAll();
    if (this.filter !== filter) return; // Another one came meanwhile.
    this.matches = this.match();
    this.matching = this.matches ? this.matches.reduce((sum, one) => sum + one, 0) : this.ops.count;
    this.tell('filter');
  }

  passes(i: number): boolean {
    return !this.matches || this.matches[i] === 1;
  }

  filterLogs(filter: LogFilter): void {
    this.logFilter = filter;
    this.tell('logs');
  }

  // The first symptom of counterexample n, if that shows a later example and not this one; else -1.
  earlierSymptom(n: number): number {
    const { offending, misfits } = this.meta.failures[n];
    return misfits.length > 1 && misfits.at(-1) === offending && !isListed(n, this.names.index(offending)) ? offending : -1;
  }

  // The operation that the drawing of counterexample n marks as wrong; -1 if the page lacks it.
  wrongOperation(n: number): number {
    const { offending, misfits, calls } = this.meta.failures[n];
    const earlier = this.earlierSymptom(n);
    const wrong = misfits.filter((i) => i !== earlier);
    if (wrong.includes(offending)) return offending;
    // One of unknown outcome need not fit anywhere, and a cycle has no single wrong operation.
    return wrong.find((i) => this.ops.outcome[i] !== INFO) ?? wrong[0] ?? (offending >= 0 ? offending : calls.at(-1) ?? -1);
  }

  private match(): Uint8Array | null {
    const { ops, meta, filter } = this;
    if (Object.values(filter).every((text) => text === '')) return null;
    const number = (list: string[], text: string): number => (text === '' ? -1 : list.indexOf(text) < 0 ? -2 : list.indexOf(text));
    const key = number(meta.keys, filter.key);
    const f = number(meta.functions, filter.f);
    const node = number(meta.nodes, filter.node);
    const outcome = number(outcomes, filter.outcome);
    const wanted = filter.text.toLowerCase();
    const out = new Uint8Array(ops.count);
    for (let lane = 0; lane + 1 < ops.first.length; ++lane) {
      for (let i = ops.first[lane]; i < ops.first[lane + 1]; ++i) {
        if ((key !== -1 && ops.key[i] !== key) || (f !== -1 && ops.f[i] !== f)) continue;
        if ((node !== -1 && ops.node[i] !== node) || (outcome !== -1 && ops.outcome[i] !== outcome)) continue;
        if (filter.client !== '' && String(meta.lanes[lane][2] ?? ops.process[i]) !== filter.client) continue;
        if (wanted !== '' && !this.words(i).toLowerCase().includes(wanted)) continue;
        out[i] = 1;
      }
    }
    return out;
  }

  // "k17 write 7 timeout": all that a search looks at.
  private words(i: number): string {
    const { ops, meta } = this;
    return `${meta.keys[ops.key[i]]} ${meta.functions[ops.f[i]]} ${this.names.value(i) ?? ''} ${meta.errors[ops.error[i]]}`;
  }

  call(i: number): string {
    const value = this.names.value(i);
    return this.meta.functions[this.ops.f[i]] + (value ? ` ${value}` : '');
  }

  lane(i: number): number {
    return laneOf(this.ops, i);
  }

  // "client 3", as all reports call who asked.
  client(i: number): string {
    return `client ${this.meta.lanes[this.lane(i)][2] ?? this.ops.process[i]}`;
  }
}

export { OK, REFUSED, FAIL, INFO };
