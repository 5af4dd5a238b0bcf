// The timeline on the page: its canvas, the overview above it, mouse and keys.

import { button, el } from './dom';
import { duration, moment } from './format';
import { nothing, type Filter, type Model } from './model';
import { onPaletteChange, palette } from './palette';
import { Scene, gutter } from './scene';
import { describe, selection } from './details';

export class Timeline {
  readonly element: HTMLElement;
  readonly scene: Scene;
  readonly frames: number[] = []; // How long the last frames took to make, for whoever measures.
  private readonly canvas = el('canvas', { 'aria-hidden': 'true' });
  private readonly overview = el('canvas', { 'aria-hidden': 'true', class: 'overview' });
  private readonly tip = el('div', { class: 'tip', 'aria-hidden': 'true' });
  private readonly stage: HTMLElement;
  private readonly told: HTMLElement;
  private readonly position = el('output', { class: 'hint position' });
  private shownFailure = -1;
  private failureFilter: Filter | null = null; // Set by a counterexample's button, and not by the reader.
  private waiting = false;
  private drag: { x: number; from: number; to: number; box: boolean; moved: boolean } | null = null;
  private box: [number, number] | null = null;
  private shownFault: { index: number; from: number; to: number } | null = null; // And the view that shows it.
  private readonly fingers = new Map<number, number>(); // Where each pointer is that is down.

  constructor(private readonly model: Model) {
    this.scene = new Scene(model);
    this.stage = el('div', {
      class: 'stage', tabindex: 0, role: 'application',
      'aria-label': 'Timeline of all operations. Arrows walk from operation to operation, plus and minus zoom, a and d pan, 0 shows the whole run, e goes to the next counterexample, brackets to the next fault.',
    }, this.canvas, this.tip);
    const unfold = button('', 'Show the lanes of all clients', () => model.fold([]));
    const kinds = button('', 'Faults share rows to leave room for the clients', () => {
      this.scene.rowPerKind = !this.scene.rowPerKind;
      nameKinds();
      this.redraw();
    });
    const nameKinds = (): void => {
      kinds.textContent = this.scene.rowPerKind ? 'Faults in fewer rows' : `A row for each of ${model.meta.kinds.length} kinds of fault`;
    };
    nameKinds();
    const toolbar = this.toolbar();
    if (!this.scene.rowPerKind) toolbar.lastElementChild?.before(kinds);
    const folded = el('p', { class: 'folded', hidden: true }, unfold);
    this.told = selection(model);
    this.element = el('div', { class: 'timeline screen-only' }, toolbar, this.overview, el('div', {}, this.stage, this.told), folded);
    model.listen((change) => {
      const hidden = model.unfolded ? model.meta.lanes.length - model.unfolded.length : 0;
      folded.hidden = hidden === 0;
      unfold.textContent = `Show the ${hidden} other ${hidden === 1 ? 'client' : 'clients'}`;
      if (change === 'filter') this.scene.filtered();
      this.redraw();
    });
    onPaletteChange(() => this.redraw());
    new ResizeObserver(() => this.redraw()).observe(this.element);
    this.listen();
  }

  private toolbar(): HTMLElement {
    const { model } = this;
    const bar = el('div', { class: 'toolbar', role: 'group', 'aria-label': 'View' });
    if (model.meta.failures.length > 0) {
      const next = button('\u2717 Next counterexample', 'Key e', () => void this.nextFailure());
      bar.append(next, this.position);
      model.listen((change) => {
        if (change !== 'filter') return;
        next.disabled = this.reachableFailures().length === 0;
        this.position.textContent = next.disabled ? 'none matches the filter' : '';
      });
    }
    bar.append(button('Whole run', 'Key 0', () => model.whole()));
    bar.append(button('+', 'Zoom in, key +', () => model.zoom(0.5)), button('\u2212', 'Zoom out, key -', () => model.zoom(2)));
    bar.append(button('\u2190', 'Earlier, key a', () => model.pan(-0.5)), button('\u2192', 'Later, key d', () => model.pan(0.5)));
    if (model.meta.faults.length > 0) bar.append(button('Previous fault', 'Key [', () => this.nextFault(-1)), button('Next fault', 'Key ]', () => this.nextFault(1)));
    bar.append(el('span', { class: 'hint' }, 'Drag to pan, Shift + drag to zoom into a stretch, Ctrl + wheel to zoom.'));
    return bar;
  }

  // The counterexamples whose wrong operation passes the reader's filter.
  private reachableFailures(): number[] {
    const { model } = this;
    const all = model.meta.failures.map((_, n) => n);
    if (!model.matches || model.filter === this.failureFilter) return all;
    return all.filter((n) => {
      const wrong = model.wrongOperation(n);
      return wrong >= 0 ? model.passes(wrong) : model.filter.key === model.meta.failures[n].key;
    });
  }

  // Goes by number, since counterexamples overlap and the view does not tell which one it shows.
  async nextFailure(): Promise<void> {
    const { model } = this;
    const reachable = this.reachableFailures();
    const selected = model.selected < 0 ? undefined : reachable.find((n) => model.wrongOperation(n) === model.selected);
    const current = this.shownFailure >= 0 ? this.shownFailure : selected ?? -1;
    const n = reachable.find((one) => one > current) ?? reachable.at(0);
    if (n === undefined) return;
    const { from, to, calls } = model.meta.failures[n];
    this.shownFailure = n;
    if (model.filter === this.failureFilter) await this.filterForFailure(n);
    this.show(from, to);
    if (model.unfolded) model.fold(calls.map((i) => model.lane(i)));
    model.select(model.wrongOperation(n));
    this.tellPosition();
    this.scrollTo(model.selected);
  }

  async focusOnFailure(n: number): Promise<void> {
    const { from, to, calls } = this.model.meta.failures[n];
    this.shownFailure = n;
    await this.filterForFailure(n);
    this.tellPosition();
    this.focusOn(from, to, calls, this.model.wrongOperation(n));
  }

  private filterForFailure(n: number): Promise<void> {
    this.failureFilter = { ...nothing, key: this.model.meta.failures[n].key };
    return this.model.apply(this.failureFilter);
  }

  private tellPosition(): void {
    const all = this.model.meta.failures.length;
    const hidden = all - this.reachableFailures().length;
    this.position.textContent = `${this.shownFailure + 1} of ${all}${hidden > 0 ? ` (the filter hides ${hidden})` : ''}`;
  }

  // Shows a stretch with only the clients of `calls`, and scrolls the selected operation into view.
  focusOn(from: number, to: number, calls: number[], selected: number): void {
    const { model } = this;
    model.fold(calls.map((i) => model.lane(i)));
    model.select(selected);
    this.show(from, to); // Last, since selecting an operation that began earlier moves the view.
    this.enter(selected);
  }

  // Takes the reader and the keyboard to the timeline, and to operation i unless that is -1.
  enter(i: number): void {
    this.draw(); // The page has its new height only now.
    this.element.closest('section')?.scrollIntoView();
    this.stage.focus({ preventScroll: true });
    this.scrollTo(i);
  }

  // Scrolls no further than it takes to see the lane of operation i between the menu and its text.
  private scrollTo(i: number): void {
    if (i < 0) return;
    const scroll = (): void => {
      this.draw();
      const y = this.stage.getBoundingClientRect().top + this.scene.y(i);
      const top = (document.querySelector('nav')?.offsetHeight ?? 0) + 30;
      const bottom = window.innerHeight - this.told.offsetHeight - 30;
      window.scrollBy(0, y > bottom ? y - bottom : Math.min(y - top, 0));
    };
    scroll();
    // The text may grow by some lines once the value is there.
    if (this.model.names.value(i) === undefined)
      void this.model.names.load(i).then(() => requestAnimationFrame(() => this.model.selected === i && scroll()));
  }

  // A stretch, with something around it.
  show(from: number, to: number): void {
    const around = Math.max((to - from) * 0.4, 1000);
    this.model.look(from - around, to + around);
  }

  private nextFault(direction: number): void {
    const { model, shownFault } = this;
    const sorted = [...model.meta.faults].sort((a, b) => a.from - b.from);
    const earlier = sorted.filter((fault) => fault.from <= (model.from + model.to) / 2).length;
    let index = direction > 0 ? earlier : earlier - 1;
    if (model.isWhole()) index = direction > 0 ? 0 : sorted.length - 1;
    // Faults overlap and a view stops at the run's edges, so the view alone does not tell which one it shows.
    if (shownFault?.from === model.from && shownFault.to === model.to) index = shownFault.index + direction;
    const next = sorted[index];
    if (!next) return;
    this.show(next.from, next.to ?? model.ops.until);
    this.shownFault = { index, from: model.from, to: model.to };
  }

  redraw(): void {
    if (this.waiting) return;
    this.waiting = true;
    requestAnimationFrame(() => {
      this.waiting = false;
      const began = performance.now();
      this.draw();
      this.frames.push(performance.now() - began);
      if (this.frames.length > 1000) this.frames.shift();
    });
  }

  private draw(): void {
    const width = Math.floor(this.element.clientWidth);
    if (width < 50) return;
    const scale = Math.min(window.devicePixelRatio || 1, 2);
    const height = this.scene.measure(width);
    const context = fit(this.canvas, width, height, scale);
    if (!context) return;
    const colours = palette();
    this.scene.draw(context, colours, scale);
    if (this.box) {
      context.fillStyle = colours.link;
      context.globalAlpha = 0.2;
      context.fillRect(Math.min(...this.box), 0, Math.abs(this.box[1] - this.box[0]), height);
      context.globalAlpha = 1;
    }
    this.drawOverview(width, scale);
    this.loadLabels();
  }

  // The rate of the whole run, and what part of it is in view.
  private drawOverview(width: number, scale: number): void {
    const { model } = this;
    const height = 34;
    const context = fit(this.overview, width, height, scale);
    if (!context) return;
    const colours = palette();
    context.setTransform(scale, 0, 0, scale, 0, 0);
    context.clearRect(0, 0, width, height);
    const x = (time: number): number => gutter + (time / model.ops.until) * (width - gutter);
    context.globalAlpha = colours.band * 2;
    for (const fault of model.meta.faults) {
      context.fillStyle = model.meta.colours[fault.kind];
      context.fillRect(x(fault.from), 0, Math.max(x(fault.to ?? model.ops.until) - x(fault.from), 1), height);
    }
    context.globalAlpha = 1;
    const most = Math.max(1, ...model.meta.bins.map((bin) => bin[2] + bin[3] + bin[4]));
    for (const bin of model.meta.bins) {
      let y = height;
      [bin[2], bin[3], bin[4]].forEach((count, k) => {
        const h = (count / most) * (height - 4);
        context.fillStyle = colours.outcomes[[0, 2, 3][k]];
        context.fillRect(x(bin[0]), y - h, Math.max(x(bin[1]) - x(bin[0]) - 0.5, 1), h);
        y -= h;
      });
    }
    context.fillStyle = colours.bad;
    for (const failure of model.meta.failures) context.fillRect(x(failure.to) - 1, 0, 2, height);
    for (const finding of model.findings) context.fillRect(Math.min(x(finding.at), width - 1) - 1, 0, 2, height);
    context.strokeStyle = colours.ink;
    context.lineWidth = 1.5;
    const left = x(model.from);
    context.strokeRect(left, 1, Math.max(x(model.to) - left, 3), height - 2);
    context.textAlign = 'right';
    context.textBaseline = 'middle';
    context.font = '12px system-ui, sans-serif';
    context.fillStyle = colours.muted;
    context.fillText(gutter < 100 ? 'run' : 'whole run', gutter - 10, height / 2);
  }

  // The values of the calls that are drawn one by one.
  private loadLabels(): void {
    const { scene, model } = this;
    if (scene.inView() >= 300) return;
    if (!model.names.ready) {
      void model.names.prepare().then(() => this.redraw());
      return;
    }
    const missing: number[] = [];
    for (const l of scene.rows)
      scene.eachCall(l, (i) => {
        if (model.names.value(i) === undefined) missing.push(i);
      });
    if (missing.length === 0) return;
    void Promise.all(missing.map((i) => model.names.load(i))).then(() => {
      if (missing.some((i) => model.names.value(i) !== undefined)) this.redraw();
    });
  }

  private listen(): void {
    const { stage, overview, model } = this;
    stage.addEventListener('wheel', (event) => this.wheel(event), { passive: false });
    stage.addEventListener('pointerdown', (event) => this.grab(event));
    stage.addEventListener('pointermove', (event) => this.move(event));
    stage.addEventListener('pointerup', (event) => this.release(event));
    stage.addEventListener('pointercancel', (event) => {
      this.fingers.delete(event.pointerId);
      this.letGo();
    });
    stage.addEventListener('pointerleave', () => this.hideTip());
    stage.addEventListener('dblclick', (event) => model.zoom(0.4, this.scene.time(event.offsetX)));
    stage.addEventListener('keydown', (event) => this.key(event));
    const jump = (event: PointerEvent): void => {
      if (event.buttons !== 1) return;
      const at = ((event.offsetX - gutter) / (overview.clientWidth - gutter)) * model.ops.until;
      const half = (model.to - model.from) / 2;
      model.look(at - half, at + half);
    };
    overview.addEventListener('pointerdown', jump);
    overview.addEventListener('pointermove', jump);
  }

  private wheel(event: WheelEvent): void {
    const sideways = event.shiftKey ? event.deltaY || event.deltaX : event.deltaX;
    if (event.ctrlKey || event.metaKey || event.altKey) {
      event.preventDefault();
      this.model.zoom(Math.exp(Math.max(-1, Math.min(1, event.deltaY / 200))), this.scene.time(event.offsetX));
    } else if (Math.abs(sideways) > Math.abs(event.shiftKey ? 0 : event.deltaY)) {
      event.preventDefault();
      this.model.pan(sideways / Math.max(this.canvas.clientWidth - gutter, 1));
    }
  }

  private grab(event: PointerEvent): void {
    if (event.button !== 0 || event.offsetX < gutter) return;
    this.fingers.set(event.pointerId, event.offsetX);
    this.drag = this.fingers.size > 1 ? null : { x: event.offsetX, from: this.model.from, to: this.model.to, box: event.shiftKey, moved: false };
    this.stage.setPointerCapture(event.pointerId);
  }

  private move(event: PointerEvent): void {
    const { drag, model } = this;
    if (this.fingers.size === 2 && this.fingers.has(event.pointerId)) {
      this.pinch(event);
      return;
    }
    if (!drag) {
      this.hover(event);
      return;
    }
    const distance = event.offsetX - drag.x;
    if (!drag.moved && Math.abs(distance) < 4) return;
    drag.moved = true;
    this.hideTip();
    if (drag.box) {
      this.box = [drag.x, event.offsetX];
      this.redraw();
      return;
    }
    const by = (distance / Math.max(this.canvas.clientWidth - gutter, 1)) * (drag.to - drag.from);
    model.look(drag.from - by, drag.to - by);
  }

  // Two fingers: what was between them stays between them.
  private pinch(event: PointerEvent): void {
    const { model, fingers } = this;
    const before = [...fingers.values()].map((x) => this.scene.time(x));
    fingers.set(event.pointerId, event.offsetX);
    const after = [...fingers.values()].map((x) => this.scene.time(x));
    if (Math.abs(after[0] - after[1]) < 1) return;
    const factor = Math.min(Math.max((before[0] - before[1]) / (after[0] - after[1]), 0.2), 5);
    const centre = (before[0] + before[1]) / 2;
    const moved = centre - (after[0] + after[1]) / 2;
    model.look(centre - (centre - model.from - moved) * factor, centre + (model.to + moved - centre) * factor);
  }

  private release(event: PointerEvent): void {
    const { drag, box, model } = this;
    this.fingers.delete(event.pointerId);
    this.letGo();
    if (!drag) return;
    if (box) {
      const times = box.map((x) => this.scene.time(Math.max(x, gutter))).sort((a, b) => a - b);
      model.look(times[0], times[1]);
    } else if (!drag.moved) {
      model.point(this.scene.time(event.offsetX));
      model.select(this.scene.at(event.offsetX, event.offsetY));
    }
  }

  private letGo(): void {
    this.drag = null;
    this.box = null;
    this.redraw();
  }

  private hover(event: PointerEvent): void {
    const { scene, model, tip } = this;
    const i = scene.at(event.offsetX, event.offsetY);
    const fault = scene.faultAt(event.offsetX, event.offsetY);
    const findings = scene.findingsAt(event.offsetX, event.offsetY);
    if (i < 0 && !fault && findings.length === 0) {
      this.hideTip();
      return;
    }
    let lines = findings.map((finding) => finding.title);
    if (i >= 0) lines = describe(model, i);
    if (fault) lines = [fault.label, fault.does, `from ${moment(fault.from)}, ${fault.to === null ? 'never healed' : `for ${duration(fault.to - fault.from)}`}`];
    tip.replaceChildren(...lines.filter((line) => line !== '').map((line) => el('div', {}, line)));
    this.placeTip(event);
    if (i >= 0 && model.names.value(i) === undefined) void model.names.load(i);
  }

  // Beneath the pointer; above it where the stage or the window ends.
  private placeTip(event: PointerEvent): void {
    const { stage, tip } = this;
    tip.style.left = '0';
    tip.style.display = 'block';
    const left = Math.min(event.offsetX + 14, stage.clientWidth - tip.offsetWidth - 4);
    const bottom = Math.min(stage.clientHeight, window.innerHeight - stage.getBoundingClientRect().top) - 4;
    const below = event.offsetY + 18;
    const top = below + tip.offsetHeight <= bottom ? below : event.offsetY - tip.offsetHeight - 8;
    tip.style.left = `${Math.max(left, 0)}px`;
    tip.style.top = `${Math.max(top, 0)}px`;
  }

  private hideTip(): void {
    this.tip.style.display = 'none';
  }

  private key(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const { model } = this;
    const actions: Record<string, () => void> = {
      '+': () => model.zoom(0.5), '=': () => model.zoom(0.5), '-': () => model.zoom(2), '0': () => model.whole(),
      a: () => model.pan(-0.25), d: () => model.pan(0.25), w: () => model.zoom(0.5), s: () => model.zoom(2),
      e: () => void this.nextFailure(), '[': () => this.nextFault(-1), ']': () => this.nextFault(1),
      ArrowRight: () => this.walk(1), ArrowLeft: () => this.walk(-1), ArrowDown: () => this.walkLane(1), ArrowUp: () => this.walkLane(-1),
      Escape: () => model.select(-1),
    };
    const action = actions[event.key];
    if (!action) return;
    event.preventDefault();
    action();
    if (event.key.startsWith('Arrow')) this.scrollTo(model.selected);
  }

  // To the next operation of the lane that the filter lets through.
  private walk(step: number): void {
    const { model } = this;
    if (model.selected < 0) {
      this.walkLane(1);
      return;
    }
    const lane = model.lane(model.selected);
    for (let i = model.selected + step; i >= model.ops.first[lane] && i < model.ops.first[lane + 1]; i += step)
      if (model.passes(i)) {
        model.select(i);
        return;
      }
  }

  // To the nearest operation in the next lane that is drawn and has one for the filter.
  private walkLane(step: number): void {
    const { model } = this;
    const { ops, selected } = model;
    const lanes = model.unfolded ?? model.meta.lanes.map((_, lane) => lane);
    const near = selected < 0 ? model.from : ops.start[selected];
    const [first, direction] = selected < 0 ? [0, 1] : [lanes.indexOf(model.lane(selected)) + step, step];
    for (let row = first; row >= 0 && row < lanes.length; row += direction) {
      let best = -1;
      for (let i = ops.first[lanes[row]]; i < ops.first[lanes[row] + 1]; ++i)
        if (model.passes(i) && (best < 0 || Math.abs(ops.start[i] - near) < Math.abs(ops.start[best] - near))) best = i;
      if (best < 0) continue;
      model.select(best);
      return;
    }
  }
}

// Gives a canvas that size on the page, and pixels to match.
function fit(canvas: HTMLCanvasElement, width: number, height: number, scale: number): CanvasRenderingContext2D | null {
  const w = Math.round(width * scale);
  const h = Math.round(height * scale);
  if (canvas.width !== w || canvas.height !== h) {
    canvas.width = w;
    canvas.height = h;
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
  }
  return canvas.getContext('2d');
}
