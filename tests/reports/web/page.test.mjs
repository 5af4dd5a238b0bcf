// What report.html promises, in the browser that people open it with.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { Browser, axeSource, html, percentile, results, variant, written } from './browser.mjs';

const browser = new Browser();
before(() => browser.start());
after(() => browser.stop());

const recorded = ['valid', 'invalid', 'unknown', 'vacuous', 'internal-error', 'many-failing', 'one-operation', 'nothing-known', 'long-window', 'hostile'];
const grouped = (n) => String(n).replace(/\B(?=(\d{3})+$)/g, ',');
const total = (tally) => tally.ok + tally.fail + tally.info;

// What the script knows of the operations, counted by outcome.
const counted = (page) => page.evaluate(() => {
  const { model } = window.clewPage;
  const counts = [0, 0, 0, 0];
  for (const outcome of model.ops.outcome) ++counts[outcome];
  return { ok: counts[0], fail: counts[1] + counts[2], info: counts[3] };
});

describe('every kind of result', () => {
  for (const name of recorded)
    test(`${name} says its verdict, draws every operation, and asks nobody for anything`, async () => {
      const { page, bad, close } = await browser.open(name);
      const run = results(name);
      const words = { valid: 'LINEARIZABLE', invalid: 'NOT LINEARIZABLE', unknown: 'UNKNOWN', vacuous: 'UNKNOWN', 'internal-error': 'RUN ERROR', 'many-failing': 'NOT LINEARIZABLE', 'nothing-known': 'UNKNOWN', 'long-window': 'NOT LINEARIZABLE', hostile: 'INVALID', 'one-operation': 'UNKNOWN' }[name];
      assert.match(await page.locator('h1').innerText(), new RegExp(`^. ${words}$`));
      const { ok, fail, info } = run.ops;
      assert.deepEqual(await counted(page), { ok, fail, info });
      assert.match(await page.locator('.filters output').first().innerText(), new RegExp(`^${grouped(total(run.ops))} operations$`));
      assert.ok(await page.locator('.stage canvas').isVisible());
      assert.ok(!(await page.locator('.static').first().isVisible().catch(() => false)));
      assert.deepEqual(bad, []);
      await close();
    });

  test('a run without operations is a page without a timeline', async () => {
    const { page, bad, close } = await browser.open('empty', { ready: false });
    assert.match(await page.locator('h1').innerText(), /UNKNOWN/);
    assert.equal(await page.locator('canvas').count(), 0);
    assert.match(await page.locator('#operations').innerText(), /No operation was invoked/);
    assert.deepEqual(bad, []);
    await close();
  });

  test('of many failing keys ten are shown, the first in full', async () => {
    const { page, close } = await browser.open('many-failing');
    assert.equal(await page.locator('article.counterexample').count(), 10);
    assert.match(await page.locator('#counterexample').innerText(), /10 of 14 failing keys shown/);
    assert.ok(await page.locator('#bad-1 svg').first().isVisible());
    await page.locator('details.others > summary').click();
    assert.ok(await page.locator('#bad-10 svg').first().isVisible());
    await close();
  });
});

describe('the space-time diagram', () => {
  for (const width of [1400, 400])
    test(`fits ${width} px with all its text, and downloads as SVG`, async () => {
      const { page, bad, close } = await browser.open('invalid', { width });
      const cut = await page.locator('#diagram svg:visible').evaluate((svg) => {
        const right = Math.min(svg.getBoundingClientRect().right, window.innerWidth);
        return [...svg.querySelectorAll('text')].filter((it) => it.getBoundingClientRect().right > right).map((it) => it.textContent);
      });
      assert.deepEqual(cut, []);
      const [file] = await Promise.all([page.waitForEvent('download'), page.locator('#diagram button').first().click()]);
      assert.match(readFileSync(await file.path(), 'utf8'), /^<svg xmlns=.*data-kind="wrong-call"/s);
      assert.deepEqual(bad, []);
      await close();
    });
});

describe('numbers', () => {
  test('filters find as many operations as results.json counts', async () => {
    const { page, close } = await browser.open('large');
    const run = results('large');
    const matching = async (change) => {
      await page.evaluate(async (filter) => {
        const { model } = window.clewPage;
        await model.apply({ key: '', f: '', outcome: '', node: '', client: '', text: '', ...filter });
      }, change);
      return page.evaluate(() => window.clewPage.model.matching);
    };
    for (const [f, tally] of Object.entries(run.by_function)) assert.equal(await matching({ f }), total(tally));
    for (const [node, tally] of Object.entries(run.by_node)) assert.equal(await matching({ node }), total(tally));
    assert.equal(await matching({ outcome: 'info' }), run.ops.info);
    assert.equal(await matching({ outcome: 'ok', f: 'write' }), run.by_function.write.ok);
    assert.equal(await matching({ text: 'timeout' }), run.errors.timeout);
    assert.equal(await matching({ key: 'no such key' }), 0);
    assert.ok((await matching({ f: 'read', text: 'nil' })) > 0, 'what was never written is found by its name');
    await close();
  });

  test('an operation has the index, the value and the times of the history', async () => {
    const { page, close } = await browser.open('large');
    const shown = results('large').checkers[0].anomalies[0];
    for (const call of shown.calls) {
      const seen = await page.evaluate(async (index) => {
        const { model } = window.clewPage;
        const i = model.names.find(index);
        await model.names.load(i);
        return { words: model.call(i), client: model.client(i), start: model.ops.start[i], end: model.ops.end[i], key: model.meta.keys[model.ops.key[i]], process: model.ops.process[i], node: model.meta.nodes[model.ops.node[i]] };
      }, call.index);
      assert.equal(seen.start, Math.floor(call.invoked_ns / 1000));
      assert.equal(seen.end, Math.floor(call.returned_ns / 1000));
      assert.equal(seen.key, shown.key);
      assert.equal(seen.process, call.process);
      assert.equal(seen.client, `client ${call.client}`);
      assert.equal(seen.node, call.node);
      const number = /\d+/g;
      assert.deepEqual(seen.words.match(number)?.at(-1), call.text.match(number)?.at(-1));
    }
    await close();
  });
});

describe('getting around', () => {
  test('a link opens the same view again', async () => {
    const first = await browser.open('invalid');
    await first.page.evaluate(async () => {
      const { model } = window.clewPage;
      await model.apply({ ...model.filter, key: 'k17', outcome: 'ok' });
      model.look(14_100_000, 15_300_000);
      model.select(model.matches.findIndex((one, i) => one === 1 && model.ops.start[i] > 14_150_000 && model.ops.start[i] < 15_300_000));
    });
    await first.page.waitForFunction(() => location.hash.includes('op='));
    const state = (page) => page.evaluate(() => {
      const { model } = window.clewPage;
      return { from: Math.round(model.from), to: Math.round(model.to), selected: model.selected, filter: model.filter, matching: model.matching };
    });
    const picture = async (page) => {
      await page.waitForTimeout(500);
      return page.evaluate(() => document.querySelector('.stage canvas').toDataURL());
    };
    const hash = await first.page.evaluate(() => location.hash);
    assert.match(hash, /^#t=14\.1\d*-15\.3\d*&key=k17&outcome=ok&op=\d+$/);
    const second = await browser.open('invalid', { hash });
    assert.deepEqual(await state(second.page), await state(first.page));
    assert.ok((await picture(second.page)) === (await picture(first.page)), 'the drawings differ');
    assert.deepEqual(second.bad, []);
    await first.close();
    await second.close();
  });

  test('keys walk, zoom, jump, and tell what is selected', async () => {
    const { page, bad, close } = await browser.open('large');
    await page.locator('.stage').focus();
    const width = () => page.evaluate(() => window.clewPage.model.to - window.clewPage.model.from);
    const whole = await width();
    await page.keyboard.press('e');
    assert.ok((await width()) < whole / 100);
    await page.waitForFunction(() => document.querySelector('.selected').textContent.includes('fits nowhere'));
    const before = await page.locator('.selected').innerText();
    await page.keyboard.press('ArrowRight');
    await page.waitForFunction((text) => document.querySelector('.selected').textContent !== text, before);
    await page.keyboard.press('0');
    assert.equal(await width(), whole);
    await page.keyboard.press('+');
    assert.ok(Math.abs((await width()) - whole / 2) < 1);
    await page.keyboard.press(']');
    const at = await page.evaluate(() => [window.clewPage.model.from, window.clewPage.model.to]);
    assert.ok(at[0] < 35_001_000 && at[1] > 41_002_000, 'the fault after the middle is the pause');
    assert.deepEqual(bad, []);
    await close();
  });

  test('a link to a section keeps the view, for a reload and for a copy', async () => {
    const { page, bad, close } = await browser.open('large');
    await page.locator('.stage').press('e');
    await page.locator('nav a', { hasText: 'Faults' }).click();
    await page.waitForFunction(() => /op=\d+&at=faults$/.test(location.hash));
    const selected = () => page.evaluate(() => window.clewPage.model.selected);
    const before = await selected();
    await page.reload();
    await page.waitForFunction(() => document.documentElement.dataset.ready);
    assert.equal(await selected(), before);
    assert.ok(Math.abs((await page.locator('#faults').boundingBox()).y) < 100);
    await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: { writeText: async (text) => { window.copied = text; } } }));
    await page.getByText('Copy link to this view').click();
    assert.match(await page.evaluate(() => window.copied), /large\.html#t=[\d.-]+&op=\d+$/);
    assert.deepEqual(bad, []);
    await close();
  });

  test('an address with a stretch that is no number shows the whole run', async () => {
    for (const hash of ['#t=1.2.3-4', `#t=1-${'9'.repeat(400)}`]) {
      const { page, close } = await browser.open('invalid', { hash });
      await page.getByText(/^In view, 0\.0+ s to \d/).waitFor();
      assert.ok(await page.evaluate(() => window.clewPage.model.isWhole()));
      await close();
    }
  });

  test('from the whole run, Next fault shows each fault in turn', async () => {
    const { page, close } = await browser.open('invalid');
    const shown = [];
    for (const key of [']', ']', ']', ']', '[', '0', '[']) {
      await page.locator('.stage').press(key);
      shown.push(await page.evaluate(() => {
        const { meta, from, to } = window.clewPage.model;
        return meta.faults.filter((fault) => fault.from >= from && fault.to <= to).map((fault) => fault.id[0]).join('');
      }));
    }
    assert.deepEqual(shown, ['p', 'k', 'p', 'p', 'k', 'pkp', 'p']);
    await close();
  });

  test('the arrows pass over hidden lanes, to every operation of a counterexample', async () => {
    const { page, close } = await browser.open('large');
    await page.locator('#bad-1 button', { hasText: 'Show in the timeline' }).click();
    await page.waitForFunction(() => window.clewPage.model.selected >= 0);
    const state = () => page.evaluate(() => {
      const { selected, unfolded, failing } = window.clewPage.model;
      return { selected, unfolded, failing: [...failing] };
    });
    const { unfolded, failing } = await state();
    const reached = new Set();
    for (const key of ['ArrowUp', 'ArrowUp', 'ArrowDown', 'ArrowDown', 'ArrowUp', 'ArrowUp']) {
      await page.keyboard.press(key);
      reached.add((await state()).selected);
    }
    assert.deepEqual(reached, new Set(failing));
    assert.deepEqual((await state()).unfolded, unfolded);
    await close();
  });

  test('zooming keeps the selection in view, and nothing outside the view is outlined', async () => {
    const { page, close } = await browser.open('invalid');
    await page.evaluate(() => {
      const { model } = window.clewPage;
      model.select(model.ops.start.findIndex((at) => at > 5e6));
    });
    for (let i = 0; i < 5; ++i) await page.locator('.stage').press('+');
    const outlines = () => page.evaluate(() => {
      const { model, timeline } = window.clewPage;
      const context = document.querySelector('.stage canvas').getContext('2d');
      let count = 0;
      context.strokeRect = () => ++count;
      timeline.draw();
      return { count, inView: model.ops.start[model.selected] > model.from && model.ops.start[model.selected] < model.to };
    });
    const near = await outlines();
    assert.ok(near.inView && near.count > 0, JSON.stringify(near));
    await page.evaluate(() => window.clewPage.model.look(40e6, 41e6));
    assert.deepEqual(await outlines(), { count: 0, inView: false });
    await close();
  });

  test('the log follows the timeline after a click in it', async () => {
    const { page, close } = await browser.open('invalid');
    await page.locator('table.logs button').first().click();
    await page.evaluate(() => window.clewPage.model.look(50e6, 51e6));
    await page.waitForFunction(() => !document.querySelector('table.logs tbody tr').classList.contains('seen'));
    const box = await page.locator('.log-window').boundingBox();
    const { y } = await page.locator('table.logs tr.seen', { hasText: /^50\.000 s/ }).last().boundingBox();
    assert.ok(y > box.y && y < box.y + box.height, `${y - box.y} px below the top of the log`);
    await close();
  });

  test('the top of the page sums up recovery, and leads to what was tolerated and not tested', async () => {
    const { page, close } = await browser.open('large', { js: false });
    assert.match(await page.locator('.figures div', { hasText: 'longest recovery' }).innerText(), /\d.*s\s+after \w+#1; median of 3: \d/s);
    assert.equal((await page.locator('.banner #limits').innerText()).trim(), 'Tolerated: 3 incidents. Not tested: 1 topic.');
    for (const [link, text] of [['3 incidents', /no space/], ['1 topic', /range reads/]]) {
      await page.getByRole('link', { name: link }).click();
      assert.match(await page.locator(':target + .scroll').innerText(), text);
    }
    await close();
  });

  test('a counterexample is copied as a history that clew reads', async () => {
    const { page, close } = await browser.open('large');
    await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: { writeText: async (text) => { window.copied = text; } } }));
    await page.locator('article button', { hasText: 'Copy as a test' }).first().click();
    const events = (await page.evaluate(() => window.copied)).trim().split('\n').map((line) => JSON.parse(line));
    assert.ok(events.length >= 4, `${events.length} events`);
    assert.ok(events.every((event) => ['invoke', 'ok', 'fail', 'info'].includes(event.type) && Number.isInteger(event.time)));
    await close();
  });

  test('the mouse pans, zooms and selects; the button of a key shows that key alone', async () => {
    const { page, bad, close } = await browser.open('large');
    const view = () => page.evaluate(() => [window.clewPage.model.from, window.clewPage.model.to]);
    await page.evaluate(() => document.querySelector('.stage').scrollIntoView());
    const box = await page.locator('.stage').boundingBox();
    await page.mouse.move(box.x + 600, box.y + 300);
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -600);
    await page.keyboard.up('Control');
    await page.waitForFunction(() => window.clewPage.model.to - window.clewPage.model.from < 30e6);
    const [from] = await view();
    await page.mouse.down();
    await page.mouse.move(box.x + 400, box.y + 300, { steps: 4 });
    await page.mouse.up();
    assert.ok((await view())[0] > from, 'dragging to the left shows what comes later');
    await page.locator('#keys td button').first().click();
    const key = results('large').checkers[0].anomalies[0].key;
    await page.waitForFunction((wanted) => window.clewPage.model.filter.key === wanted, key);
    await page.locator('article button', { hasText: 'Show in the timeline' }).first().click();
    await page.waitForFunction(() => window.clewPage.model.misfits.has(window.clewPage.model.selected));
    assert.deepEqual(bad, []);
    await close();
  });

  test('tables are sorted, and logs follow the timeline', async () => {
    const { page, bad, close } = await browser.open('large');
    const head = page.locator('#keys th button', { hasText: 'key' }).first();
    await head.click();
    assert.equal(await page.locator('#keys tbody tr td').first().innerText(), 'k0');
    await head.click();
    assert.equal(await page.locator('#keys tbody tr td').first().innerText(), 'k63');
    await page.locator('#logs select').first().selectOption('n2');
    assert.match(await page.locator('#logs output').innerText(), /^60 lines/);
    await page.evaluate(() => window.clewPage.model.point(30e6));
    await page.waitForFunction(() => document.querySelector('.log-window').scrollTop > 100);
    assert.deepEqual(bad, []);
    await close();
  });
});

const selectedIndex = (page) => page.evaluate(() => window.clewPage.model.names.index(window.clewPage.model.selected));

// The calls of the timeline's canvas for one frame, as [method, ...arguments].
const strokes = (page) => page.evaluate(() => {
  const context = document.querySelector('.stage canvas').getContext('2d');
  const methods = ['fillText', 'fillRect', 'roundRect', 'lineTo'];
  const calls = [];
  for (const method of methods) context[method] = (...given) => calls.push([method, ...given]);
  window.clewPage.timeline.draw();
  for (const method of methods) delete context[method];
  return calls;
});

describe('a finding', () => {
  for (const name of ['invalid', 'many-failing', 'long-window', 'cycle', 'large'])
    test(`of ${name} has its stored headline, sentence and time in the banner, its section and the timeline`, async () => {
      const leading = results(name).findings.filter((finding) => finding.symptom_of === -1);
      assert.ok(leading.length > 0);
      const { page, bad, close } = await browser.open(name);
      const cause = await page.locator('#cause').textContent();
      const first = leading.find((finding) => finding.headline === cause);
      assert.ok(first, cause);
      const banner = await page.locator('.banner .sentence').textContent();
      assert.ok(banner.startsWith(first.sentence), banner);
      const sections = page.locator('.finding');
      const titles = await page.locator('.finding > :first-child').allTextContents();
      assert.equal(titles.length, leading.length);
      for (const finding of leading) {
        const title = (finding.key ? `Key ${finding.key}: ` : '') + finding.headline;
        const n = titles.indexOf(title);
        assert.ok(n >= 0, `${title} is not among ${titles}`);
        assert.equal(n === 0, finding === first);
        const section = sections.nth(n);
        if (n > 0) {
          await section.locator('summary').first().click();
          assert.equal(await section.locator('p').first().textContent(), finding.sentence);
        }
        const at = finding.at_ns ?? finding.window.to_ns;
        const time = await section.locator('table.window tr.bad td').first().textContent();
        assert.ok(Math.abs(parseFloat(time) * 1e9 - at) <= 500_000, `${time} for ${at} ns`);
        assert.ok(finding.headline.includes(time), time);

        await section.getByText('Show the window in the timeline').click();
        await page.waitForFunction((us) => window.clewPage.model.cursor === us, Math.floor(at / 1000));
        const x = await page.evaluate((us) => window.clewPage.timeline.scene.x(us), at / 1000);
        assert.ok((await strokes(page)).some(([method, tip]) => method === 'lineTo' && Math.abs(tip - x) < 1), 'no mark at its time');
        await page.locator('.stage').hover({ position: { x, y: 17 } });
        assert.ok((await page.locator('.tip div').allTextContents()).includes(title));
      }
      assert.deepEqual(bad, []);
      await close();
    });

  test("whose first symptom is not in the counterexample: each button selects its own section's operation", async () => {
    const { page, bad, close } = await browser.open('large');
    const symptom = await page.evaluate(() => {
      const { model } = window.clewPage;
      const [failure] = model.meta.failures;
      const i = model.ops.start.findIndex((at, op) => at > failure.from - 1e6 && model.ops.key[op] === model.ops.key[failure.offending]);
      Object.assign(failure, { offending: i, from: model.ops.start[i], calls: [...failure.calls, i], misfits: [...failure.misfits, i] });
      document.querySelector('.finding').dataset.op = model.names.index(i);
      return model.names.index(i);
    });
    const shown = results('large').checkers[0].anomalies[0];
    const wrong = shown.calls[shown.blocked[0].call].index;
    await page.locator('#bad-1 button', { hasText: 'Show in the timeline' }).click();
    await page.getByText(`op ${wrong}; fits nowhere in its counterexample`).waitFor();
    await page.getByText('Show the window in the timeline').click();
    await page.getByText(`op ${symptom}; the first symptom`).waitFor();
    await page.keyboard.press('e');
    assert.equal(await selectedIndex(page), wrong);
    assert.deepEqual(bad, []);
    await close();
  });
});

describe('Next counterexample', () => {
  // Ten of one operation each, on different keys. Their views all reach an edge of the run.
  const crowded = async () => {
    const opened = await browser.open('many-failing');
    const failures = await opened.page.evaluate(() => {
      const { meta, ops } = window.clewPage.model;
      meta.failures.forEach((failure, n) => {
        const i = ops.key.indexOf(meta.keys.indexOf(`k${12 + n}`), ops.first[n]);
        Object.assign(failure, { key: meta.keys[ops.key[i]], offending: i, calls: [i], misfits: [i], from: 0, to: n % 2 ? ops.until : ops.end[i] });
      });
      return meta.failures.map(({ key, offending }) => ({ key, op: offending, node: meta.nodes[ops.node[offending]] }));
    });
    assert.equal(new Set(failures.map(({ key }) => key)).size, 10);
    const next = opened.page.getByRole('button', { name: 'Next counterexample' });
    const visit = async (steps) => {
      const visited = [];
      while (visited.length < steps) {
        await next.click();
        visited.push(await opened.page.evaluate(() => window.clewPage.model.selected));
      }
      return visited;
    };
    return { ...opened, failures, next, visit };
  };

  test('reaches each in turn, and then the first again', async () => {
    const { page, bad, close, failures, visit } = await crowded();
    assert.deepEqual(await visit(11), [...failures, failures[0]].map(({ op }) => op));
    assert.equal(await page.locator('.position').innerText(), '1 of 10');
    assert.deepEqual(bad, []);
    await close();
  });

  test("keeps to the reader's filter", async () => {
    const { page, close, failures, next, visit } = await crowded();
    const onNode = failures.filter(({ node }) => node === failures[0].node).map(({ op }) => op);
    assert.ok(onNode.length < failures.length);
    await page.locator('#timeline').getByLabel('Node').selectOption(failures[0].node);
    await page.getByText('operations match').waitFor();
    assert.deepEqual(await visit(onNode.length + 1), [...onNode, onNode[0]]);
    assert.equal(await page.locator('.position').innerText(), `1 of 10 (the filter hides ${10 - onNode.length})`);
    await page.locator('#timeline').getByLabel('Key').fill('no such key');
    await page.getByText('none matches the filter').waitFor();
    assert.ok(await next.isDisabled());
    await close();
  });

  test('takes along the filter that Show in the timeline has set', async () => {
    const { page, close, failures, visit } = await crowded();
    await page.locator('#bad-1 button', { hasText: 'Show in the timeline' }).click();
    assert.deepEqual(await visit(1), [failures[1].op]);
    assert.equal(await page.locator('#timeline').getByLabel('Key').inputValue(), failures[1].key);
    await close();
  });
});

describe('the selected operation', () => {
  const laptop = { width: 1280, height: 800 };
  const assertOnScreen = async (page) => {
    await page.getByText(new RegExp(`, op ${await selectedIndex(page)}\\b`)).waitFor();
    const { y, menu, text, height } = await page.evaluate(() => {
      const box = (selector) => document.querySelector(selector).getBoundingClientRect().toJSON();
      const { model, timeline } = window.clewPage;
      return { y: box('.stage').top + timeline.scene.y(model.selected), menu: box('nav'), text: box('.selected'), height: window.innerHeight };
    });
    assert.ok(y > menu.bottom && y < text.top && text.bottom <= height + 1, JSON.stringify({ y, text }));
  };

  test('is not pushed off the screen by 21 kinds of faults, which can still have a row each', async () => {
    const name = variant('invalid', 'meta', (text) => {
      const meta = JSON.parse(text);
      meta.kinds = Array.from({ length: 21 }, (_, kind) => `kind${kind}`);
      meta.colours = meta.kinds.map(() => meta.colours[0]);
      meta.faults = meta.kinds.map((label, kind) => ({ ...meta.faults[0], kind, label, from: kind * 2e6, to: kind * 2e6 + 3e6 }));
      return JSON.stringify(meta).replaceAll('<', '\\u003c');
    });
    const { page, bad, close } = await browser.open(name, laptop);
    await page.locator('nav a', { hasText: 'Timeline' }).click();
    const box = await page.locator('.stage').boundingBox();
    assert.ok(box.y + box.height < laptop.height, JSON.stringify(box));
    const faultAt = async (row) => {
      const x = await page.evaluate(() => window.clewPage.timeline.scene.x(14.5e6));
      await page.locator('.stage').hover({ position: { x, y: 31 + 18 * row } });
      return page.locator('.tip div').first().innerText();
    };
    assert.deepEqual([await faultAt(0), await faultAt(1)], ['kind6', 'kind7']);
    await page.getByText('A row for each of 21 kinds of fault').click();
    assert.ok((await strokes(page)).some(([method, text, x]) => method === 'fillText' && text === 'kind20' && x < 112));
    assert.equal(await faultAt(7), 'kind7');
    assert.deepEqual(bad, []);
    await close();
  });

  test('stays on the screen with its text while the arrows walk through 50 clients', async () => {
    const { page, close } = await browser.open('large', laptop);
    await page.locator('nav a', { hasText: 'Timeline' }).click();
    await page.locator('.stage').evaluate((stage) => stage.focus({ preventScroll: true }));
    for (const [key, times] of [['ArrowDown', 1], ['ArrowDown', 49], ['ArrowUp', 49]]) {
      for (let i = 0; i < times; ++i) await page.keyboard.press(key);
      await assertOnScreen(page);
    }
    await close();
  });

  test('is on the screen after a link to it, in an open page and in a new one', async () => {
    const { page, close } = await browser.open('large', laptop);
    const last = await page.evaluate(() => window.clewPage.model.names.index(window.clewPage.model.ops.count - 9));
    await page.evaluate((index) => { location.hash = `#op=${index}`; }, last);
    await page.waitForFunction(() => window.scrollY > 0);
    await assertOnScreen(page);
    const other = await browser.open('large', { ...laptop, hash: `#op=${last}` });
    await assertOnScreen(other.page);
    await other.close();
    await close();
  });

  test('is named by bare text after it, and not by a bar that looks like an operation', async () => {
    const { page, close } = await browser.open('large');
    await page.locator('#bad-1 button', { hasText: 'Show in the timeline' }).click();
    await page.getByText('fits nowhere in its counterexample').waitFor();
    const { name, end } = await page.evaluate(() => {
      const { model, timeline } = window.clewPage;
      model.zoom(8);
      return { name: model.call(model.selected), end: timeline.scene.x(model.ops.end[model.selected]) };
    });
    const selected = await strokes(page);
    assert.ok(selected.some(([method, text, x]) => method === 'fillText' && text === `\u25c2 ${name}` && x > end));
    await page.keyboard.press('Escape');
    const boxes = (calls) => calls.filter(([method]) => method.endsWith('Rect'));
    assert.deepEqual(boxes(selected), boxes(await strokes(page)));
    await close();
  });
});

test('choosing a key, in the filter or in the table, moves to its operations', async () => {
  const { page, bad, close } = await browser.open('invalid');
  // As in a real run, each key is in use for some seconds only.
  await page.evaluate(() => {
    const { meta, ops } = window.clewPage.model;
    ops.start.forEach((at, i) => (ops.key[i] = meta.keys.indexOf(`k${12 + Math.min(Math.floor(at / 5e6), 11)}`)));
  });
  const shows = (key) => page.waitForFunction((wanted) => {
    const { filter, from, to, ops, matches } = window.clewPage.model;
    return filter.key === wanted && to - from < 8e6 && ops.start.every((at, i) => !matches[i] || (at >= from && at <= to));
  }, key);
  await page.locator('#timeline').getByLabel('Key').fill('k14');
  await shows('k14');
  await page.locator('#keys td button', { hasText: 'k21' }).click();
  await shows('k21');
  await page.getByText('Show all', { exact: true }).click();
  await page.evaluate(() => window.clewPage.model.look(11e6, 12e6));
  await page.locator('#timeline').getByLabel('Key').fill('k14');
  await page.getByText('operations match').waitFor();
  assert.equal(await page.evaluate(() => window.clewPage.model.from), 11e6, 'a view that has some of them stays');
  assert.deepEqual(bad, []);
  await close();
});

describe('the logs', () => {
  const withGap = () => variant('invalid', 'logs', () => deflateSync(JSON.stringify(
    [['n1', 2e6, 0, 'info', 'early'], ['n2/store', 54e6, 0, 'info', 'late']])).toString('base64'));

  test('mark the moment of the selected operation between their lines', async () => {
    const { page, close } = await browser.open('invalid');
    await page.evaluate(() => {
      const { model } = window.clewPage;
      model.select(model.ops.start.findIndex((at) => at > 30.01e6));
    });
    const marker = page.locator('tr.moment', { hasText: `op ${await selectedIndex(page)} begins` });
    const [before, at, after] = await marker.evaluate((row) => [row.previousSibling, row, row.nextSibling].map((one) => parseFloat(one.textContent)));
    assert.ok(before >= 30 && before <= at && at <= after && after <= 31, `${before}, ${at}, ${after}`);
    assert.doesNotMatch(await marker.innerText(), /no line/);
    const box = await page.locator('.log-window').boundingBox();
    const { y } = await marker.boundingBox();
    assert.ok(y > box.y && y < box.y + box.height);
    await close();
  });

  test('say so when the page has no line near the view', async () => {
    const { page, close } = await browser.open(withGap(), { hash: '#t=19.5-20.5' });
    const marker = page.locator('tr.moment', { hasText: /^20\.000 s.*the middle of the view/s });
    assert.match(await marker.innerText(), /^20\.000 s.*no line from then, only from 18\.0 s earlier and 34\.0 s later/s);
    await close();
  });

  test('link to the full logs of nodes and of services', async () => {
    const { page, close } = await browser.open(withGap());
    const links = await page.locator('#logs a').evaluateAll((all) => all.map((link) => link.getAttribute('href')));
    assert.deepEqual(links, ['nodes/', 'nodes/n1/log', 'nodes/n2/store.log']);
    await close();
  });

  test('keep their filters and their place over a reload', async () => {
    const { page, bad, close } = await browser.open('invalid');
    const section = page.locator('#logs');
    await section.locator('select').first().selectOption('n2');
    await section.locator('select').last().selectOption('warn');
    await section.getByLabel('Search').fill('line 2');
    const count = await section.locator('output').innerText();
    assert.match(count, /^[1-9] lines$/);
    await page.waitForFunction(() => location.hash === '#log-node=n2&log-level=warn&log-text=line%202&at=logs');
    await page.reload();
    await page.waitForFunction(() => document.documentElement.dataset.ready);
    assert.equal(await section.locator('select').first().inputValue(), 'n2');
    assert.equal(await section.locator('output').innerText(), count);
    assert.ok(Math.abs((await section.boundingBox()).y) < 100);
    assert.deepEqual(bad, []);
    await close();
  });
});

describe('wherever it is opened', () => {
  const readable = async (page) => {
    assert.match(await page.locator('h1').innerText(), /NOT LINEARIZABLE/);
    assert.match(await page.locator('.sentence').innerText(), /Stale read on key k17/);
    assert.ok(await page.locator('#bad-1 svg').first().isVisible());
    assert.ok(await page.locator('#timeline svg').isVisible());
    assert.ok(await page.locator('#performance svg').first().isVisible());
    assert.match(await page.locator('#faults').innerText(), /killed by SIGKILL/);
    assert.match(await page.locator('#reproduce pre').first().innerText(), /^clew test etcd/);
    assert.match(await page.locator('#logs').innerText(), /line 150/);
  };

  test('the cause is on the first screen of a phone', async () => {
    const { page, close } = await browser.open('invalid', { width: 400, height: 700 });
    assert.match(await page.locator('#cause').innerText(), /^Stale read on n1 .* during partition/);
    const box = await page.locator('#cause').boundingBox();
    assert.ok(box.y + box.height < 350);
    await close();
  });

  test('it is whole without JavaScript', async () => {
    const { page, close } = await browser.open('invalid', { js: false });
    await readable(page);
    await close();
  });

  test("it is whole under Jenkins' policy, where no style and no script may be", async () => {
    const { page, close } = await browser.openUnderPolicy('invalid', "sandbox allow-same-origin; default-src 'none'; img-src 'self'; style-src 'self'");
    await readable(page);
    const fills = await page.locator('#bad-1 svg rect').evaluateAll((all) => all.map((one) => getComputedStyle(one).fill));
    assert.ok(new Set(fills).size > 2 && fills.filter((fill) => fill === 'rgb(0, 0, 0)').length === 0, 'bars have their colours');
    await close();
  });

  for (const name of ['invalid', 'large', 'hostile'])
    test(`${name} fits a window of 420 pixels`, async () => {
      const { page, bad, close } = await browser.open(name, { width: 420 });
      assert.ok((await page.evaluate(() => document.scrollingElement.scrollWidth)) <= 420);
      assert.deepEqual(bad, []);
      await close();
    });

  for (const name of ['invalid', 'large', 'long-window'])
    test(`${name} draws the whole counterexample in a window of 400 pixels`, async () => {
      const { page, close } = await browser.open(name, { width: 400 });
      assert.ok(!(await page.locator('#bad-1 > figure.broad').isVisible()));
      assert.ok(await page.locator('#bad-1 > figure.narrow rect.bad').last().isVisible());
      const boxes = await page.locator('#bad-1 > figure.narrow :is(rect, text)').evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
      assert.ok(boxes.length >= 9);
      assert.deepEqual(boxes.filter((box) => box.left < 0 || box.right > 400), []);
      await close();
    });

  for (const width of [400, 1400])
    test(`Show in the timeline puts the offending operation on a screen of ${width} pixels, and folds the other clients`, async () => {
      const { page, bad, close } = await browser.open('large', { width, height: 700 });
      await page.locator('#bad-1 button', { hasText: 'Show in the timeline' }).click();
      await page.waitForFunction(() => window.clewPage.model.selected >= 0);
      const seen = () => page.evaluate(() => {
        const { model, timeline: { scene } } = window.clewPage;
        const box = document.querySelector('.stage').getBoundingClientRect();
        return { rows: scene.rows.length, index: model.names.index(model.selected), x: box.left + scene.x(model.ops.start[model.selected]), y: box.top + scene.y(model.selected) };
      });
      const shown = results('large').checkers[0].anomalies[0];
      const { rows, index, x, y } = await seen();
      assert.equal(rows, new Set(shown.calls.map((call) => call.client)).size);
      assert.equal(index, shown.calls[shown.blocked[0].call].index);
      assert.ok(x > 0 && x < width && y > 50 && y < 700, `${x}, ${y}`);
      await page.locator('.folded button').click();
      await page.waitForFunction(() => window.clewPage.timeline.scene.rows.length === 50);
      assert.deepEqual(bad, []);
      await close();
    });

  test('what the timeline says of an operation stays inside the window', async () => {
    const { page, close } = await browser.open('large', { width: 800 });
    await page.evaluate(() => document.querySelector('.stage').scrollIntoView({ block: 'end' }));
    const stage = await page.locator('.stage').boundingBox();
    const bottom = Math.min(stage.y + stage.height, 900);
    for (const [x, y] of [[stage.x + stage.width - 3, bottom - 8], [stage.x + 200, bottom - 8], [stage.x + stage.width - 3, stage.y + 30]]) {
      await page.mouse.move(x, y);
      const tip = await page.locator('.tip').boundingBox();
      if (!tip) continue;
      assert.ok(tip.x >= stage.x && tip.x + tip.width <= stage.x + stage.width, JSON.stringify(tip));
      assert.ok(tip.y >= 0 && tip.y + tip.height <= bottom, JSON.stringify(tip));
    }
    await close();
  });

  test('it prints as drawings and tables, whatever the screen shows', async () => {
    const { page, close } = await browser.open('invalid', { hash: '#t=14.1-14.3', dark: true });
    await page.emulateMedia({ media: 'print' });
    await readable(page);
    assert.equal(await page.locator('canvas').evaluateAll((all) => all.filter((one) => one.offsetWidth > 0).length), 0);
    assert.equal(await page.locator('button').evaluateAll((all) => all.filter((one) => one.offsetWidth > 0 && !one.closest('td, th')).length), 0);
    assert.ok(await page.locator('.sign-off').isVisible());
    const ground = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    assert.equal(ground, 'rgb(255, 255, 255)');
    const pdf = await page.pdf({ format: 'A4' });
    const sheets = pdf.toString('latin1').match(/\/Type\s*\/Page\b/g)?.length ?? 0;
    assert.ok(sheets >= 3 && sheets <= 25, `${sheets} sheets`);
    if (existsSync('/usr/bin/pdftotext')) {  // From poppler-utils: what a reader of the file can search for and copy.
      const text = execFileSync('/usr/bin/pdftotext', ['-layout', '-', '-'], { input: pdf }).toString();
      for (const wanted of ['NOT LINEARIZABLE', 'Why no order works', 'Signature', 'clew test etcd']) assert.ok(text.includes(wanted), wanted);
    }
    await close();
  });

  for (const dark of [false, true])
    for (const name of ['invalid', 'valid', 'many-failing', 'hostile', 'empty'])
      test(`axe finds nothing to mend in ${name}, ${dark ? 'dark' : 'light'}`, async () => {
        const { page, close } = await browser.open(name, { dark, ready: name !== 'empty' });
        await page.evaluate(axeSource);
        const { violations } = await page.evaluate(() => window.axe.run(document, { resultTypes: ['violations'] }));
        assert.deepEqual(violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.target).join(' ')}`), []);
        await close();
      });
});

describe('hostile systems under test', () => {
  test('strings stay strings, wherever they show up', async () => {
    const { page, bad, close } = await browser.open('hostile', { hash: '#key=%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E&text=%3C/script%3E&op=2' });
    await page.evaluate(async () => {
      const { model, timeline } = window.clewPage;
      await model.apply({ key: '', f: '', outcome: '', node: '', client: '', text: '' });
      model.whole();
      model.select(0);
      timeline.nextFailure();
    });
    for (const summary of await page.locator('details > summary').all()) if (await summary.isVisible()) await summary.click();
    await page.evaluate(() => document.querySelector('.stage').scrollIntoView());
    const box = await page.locator('.stage').boundingBox();
    for (let y = 10; y < box.height; y += 12) await page.mouse.move(box.x + 400, box.y + y);
    await page.waitForTimeout(500);
    assert.match(await page.title(), /^. INVALID/);
    assert.equal(await page.locator('img, iframe, object, embed, link').count(), 0);
    assert.equal(await page.locator('[onerror], [onclick], [onload], [style*="url"]').count(), 0);
    assert.deepEqual(bad, []);
    await close();
  });

  test('the policy lets no other script run', async () => {
    const { page, close } = await browser.open('valid');
    const ran = await page.evaluate(async () => {
      const script = document.createElement('script');
      script.textContent = 'window.owned = true';
      document.body.append(script);
      const holder = document.createElement('div');
      holder.innerHTML = '<img src="x" onerror="window.owned = true">';
      document.body.append(holder);
      await new Promise((done) => setTimeout(done, 300));
      return window.owned === true;
    });
    assert.equal(ran, false);
    assert.match(html('valid'), /script-src &#39;sha256-[A-Za-z0-9+/=]+&#39;; style-src &#39;sha256-/);
    await close();
  });
});

describe('size and speed', () => {
  // Times depend on the machine, so only the benchmark holds the page to them.
  const timed = Boolean(process.env.CLEW_PAGE_BENCHMARK);
  const limits = { large: { megabytes: 3, ready: 2000, frame: 50 }, huge: { megabytes: 8, ready: 5000, frame: 100 } };
  for (const [name, limit] of Object.entries(limits))
    test(`${name}: ${limit.megabytes} MB, ${timed ? `usable in ${limit.ready / 1000} s, moves in ${limit.frame} ms` : 'zooms and pans without errors'}`, async (t) => {
      const made = written()[name];
      assert.ok(made.bytes <= limit.megabytes * 1e6, `${made.bytes} bytes`);
      const samples = [];
      for (let i = 0; i < (timed ? 5 : 1); ++i) samples.push(await measure(name));
      const median = (field) => samples.map((one) => one[field]).sort((a, b) => a - b)[samples.length >> 1];
      const [ready, p50, p95] = ['ready', 'p50', 'p95'].map(median);
      t.diagnostic(`${made.bytes} bytes, written in ${made.ms} ms, usable in ${ready} ms, frames p50 ${p50.toFixed(1)} ms, p95 ${p95.toFixed(1)} ms`);
      assert.deepEqual(samples.flatMap((one) => one.bad), []);
      if (!timed) return;
      // Five times the operations of `large`: writing takes as many times as long, or little more.
      if (name === 'huge') assert.ok(made.ms <= 12 * written().large.ms, `written in ${made.ms} ms, large in ${written().large.ms} ms`);
      assert.ok(ready <= limit.ready, `usable in ${ready} ms`);
      assert.ok(p95 <= limit.frame, `frames p95 ${p95} ms`);
    });
});

// From the begin of loading until it can be used, and how long a step of zooming or panning takes
// until it is on the screen.
async function measure(name) {
  const { page, bad, close } = await browser.open(name, { width: 1400 });
  const ready = Number(await page.evaluate(() => document.documentElement.dataset.ready));
  const frames = await page.evaluate(async () => {
    const { model } = window.clewPage;
    const gaps = [];
    const frame = () => new Promise((done) => requestAnimationFrame(done));
    await frame();
    let last = performance.now();
    const step = async (move) => {
      move();
      await frame();
      const now = performance.now();
      gaps.push(now - last);
      last = now;
    };
    for (let i = 0; i < 40; ++i) await step(() => model.zoom(0.8, 20e6));
    for (let i = 0; i < 20; ++i) await step(() => model.pan(0.05));
    for (let i = 0; i < 40; ++i) await step(() => model.zoom(1.25, 20e6));
    model.look(10e6, 16e6);
    for (let i = 0; i < 40; ++i) await step(() => model.pan(0.02));
    return gaps;
  });
  await close();
  return { ready, bad, p50: percentile(frames, 0.5), p95: percentile(frames, 0.95) };
}
