// Searches, matrices and dossiers in clew serve.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { axeViolations, launch, serve, visit } from './served.mjs';

const samples = process.env.CLEW_SAMPLES;
const home = mkdtempSync(join(tmpdir(), 'clew-batches-'));
const search = 'explore/20261123T034000.000Z', matrix = 'test-all/20261123T031000.000Z', dossier = 'test-all/release-2';
const dossierRun = `${dossier}/1-of-1/runs/001-power-loss/20261122T035100.000Z`;
let browser, server;

before(async () => {
  server = await serve(samples);
  browser = await launch(home);
});
after(async () => {
  await browser?.close();
  server?.stop();
  rmSync(home, { recursive: true, force: true });
});

async function open(t, path, options = {}, { base } = server) {
  const opened = await visit(browser, base, path, options);
  t.after(opened.close);
  return opened;
}

// A store of the test's own, with copies of these folders of the samples.
async function ownStore(t, ...folders) {
  const store = mkdtempSync(join(home, 'store-'));
  for (const folder of folders) cpSync(join(samples, folder), join(store, folder), { recursive: true });
  const own = await serve(store);
  t.after(own.stop);
  const write = (file, text) => {
    mkdirSync(dirname(join(store, file)), { recursive: true });
    writeFileSync(join(store, file), text);
  };
  const get = (path) => fetch(own.base + path);
  const text = async (path) => (await (await get(path)).text()).replace(/<style>.*?<\/style>/s, '').replace(/<[^>]*>/g, ' ').replace(/\s+/g, ' ');
  return { ...own, store, write, get, text };
}

const sample = (file) => readFileSync(join(samples, file), 'utf8');
const card = (page, heading) => page.locator('article.batch', { hasText: heading });
const squeezed = (texts) => texts.map((text) => text.replace(/\s+/g, ' ').trim());

describe('the first page', () => {
  test('has the newest of each series, with its verdict and the one before', async (t) => {
    const { page, bad } = await open(t, '', { js: false });
    assert.deepEqual(squeezed(await page.locator('article.batch h3').allInnerTexts()), [
      '✗ 3 FINDINGS Search of etcd 3.7.3 register 2026-11-23 03:40:00',
      '✗ 2 OF 4 RUNS DID NOT PASS Matrix nightly.toml 2026-11-23 03:10:00',
      '✓ PASSED WITH WAIVERS Dossier of etcd 3.7.2 2026-11-22 03:50:00, batch release-2']);
    assert.deepEqual(await page.locator('.history > span a').allInnerTexts(), ['✗ 1 FINDING', '✓ 1 RUN PASSED', '✗ VIOLATED']);
    assert.equal(await page.locator('.v-damaged').count(), 0);
    assert.deepEqual(bad, []);
  });

  test("lists a search's findings as text, its waivers and its failed cell", async (t) => {
    const { page, bad } = await open(t, '');
    const titles = await card(page, 'Search').locator('ul > li > a').allInnerTexts();
    assert.equal(titles.length, 3);
    assert.equal(titles[1], 'panicked: index out of range');
    assert.match(titles[2], /<img src=x onerror=alert\(1\)>/);
    assert.match(await card(page, 'Search').innerText(), /Stale read on n1.*Waived in 2 runs: DB-7.*played 60 cells, and 1 failed/s);
    assert.equal(await page.locator('img').count(), 0);
    assert.deepEqual(bad, []);
  });

  test("has a matrix's new failure first, and names a waived claim", async (t) => {
    const { page } = await open(t, '');
    const lines = async (heading) => (await card(page, heading).locator('ul > li').allInnerTexts()).map((text) => text.split('\n')[0]);
    assert.deepEqual(await lines('Matrix'), ['new lost-write in etcd register, in 1 run', 'known dirty-read in etcd register, in 1 run',
      'waived stale-read in etcd register, in 1 run']);
    assert.deepEqual(await lines('Dossier'), ['waived the claim durability, in 1 run']);
    assert.match(await card(page, 'Dossier').innerText(), /accepted in DB-9/);
  });

  test('has only runs once it is filtered, and finds what a row shows', async (t) => {
    for (const text of ['etcd 3.4.23', '2026-11-23 03:11', 'KNOWN ISSUES']) {
      const { page } = await open(t, `?q=${encodeURIComponent(text)}`);
      assert.equal(await page.locator('article.batch').count(), 0);
      assert.ok((await page.locator('tbody tr').first().innerText()).includes(text), text);
    }
  });

  test('does not hide a finding behind a later search of the same night', async (t) => {
    const own = await ownStore(t, search);
    own.write('explore/20261123T050000.000Z/exploration.json', sample('explore/20261121T034000.000Z/exploration.json').replace('20261121T0340', '20261123T0500'));
    assert.match(await own.text(''), /NO FINDING IN 400 RUNS.*✗ 3 FINDINGS Search of etcd 3\.7\.3.*its run is not in this store/);
  });

  test('of a store with only a dossier shows that', async (t) => {
    const text = await (await ownStore(t, dossier)).text('');
    assert.match(text, /PASSED WITH WAIVERS/);
    assert.doesNotMatch(text, /no run/);
  });
});

describe('links', () => {
  const follow = async (page, name) => {
    await page.getByRole('link', { name, exact: typeof name === 'string' }).first().click();
    return page.locator('h1').innerText();
  };

  test('lead to a search, its finding, and back', async (t) => {
    const { page, bad } = await open(t, '');
    assert.match(await follow(page, /^Search of/), /3 FINDINGS/);
    assert.equal(await page.locator('.sweep td.failed').count(), 1);
    assert.match(await follow(page, 'The report of this run'), /NOT LINEARIZABLE/);
    assert.match(await follow(page, '← Its search'), /3 FINDINGS/);
    assert.equal(await follow(page, '← Overview'), 'Overview');
    assert.deepEqual(bad, []);
  });

  test('lead back to the overview with its filter', async (t) => {
    const { page } = await open(t, '?verdict=violation');
    await page.locator('tbody a[href$="report.html"]').first().click();
    await follow(page, '← Overview');
    assert.match(page.url(), /\?verdict=violation$/);
  });

  test("lead to a dossier's waived claim, its run, and back", async (t) => {
    const { page, bad } = await open(t, '');
    assert.match(await follow(page, 'the claim durability'), /^Certification tests of etcd 3\.7\.2/);
    assert.equal(await page.locator(':target h3').innerText(), 'durability: waived');
    assert.equal(await page.locator('.sweep td.failed').evaluate((cell) => getComputedStyle(cell).color), 'rgb(179, 35, 26)');
    assert.match(await follow(page, '1'), /NOT LINEARIZABLE/);
    assert.match(await follow(page, '← Its dossier'), /^Certification/);
    await page.emulateMedia({ media: 'print' });
    assert.ok(!(await page.locator('nav').isVisible()), 'what is signed has no bar');
    assert.deepEqual(bad, []);
  });

  test('lead to the runs of a matrix that another machine has played, and back', async (t) => {
    const { page } = await open(t, '');
    await follow(page, 'Matrix nightly.toml');
    assert.deepEqual(await page.locator('td.verdict').allInnerTexts(), ['✓ LINEARIZABLE', '✓ KNOWN ISSUES ONLY', '✗ NOT LINEARIZABLE', '✗ NOT LINEARIZABLE']);
    assert.match(await follow(page, 'etcd register × partition'), /NOT LINEARIZABLE/);
    assert.equal(await follow(page, '← Its matrix'), matrix);
  });

  test('lead to the trend, which says since when a finding is seen', async (t) => {
    const { page } = await open(t, `page/${search}/report.html`);
    assert.equal(await follow(page, 'Trend'), 'Trend of the search etcd register');
    assert.deepEqual(await page.locator('.strip a').allInnerTexts(), ['✓', '✗', '✗']);
    assert.deepEqual(squeezed(await page.locator('[aria-label=Findings] tr', { hasText: 'stale-read' }).allInnerTexts()),
      ['stale-read 2 of 3 2026-11-22 03:40:00 2026-11-23 03:40:00']);
  });

  test('lead to the list of all, which is filtered by findings', async (t) => {
    const { page } = await open(t, '', { js: false });
    await follow(page, 'All searches, matrices and dossiers');
    assert.equal(await page.locator('tbody tr').count(), 8);
    await page.fill('input[name=q]', 'out of RANGE');
    await page.click('button');
    assert.deepEqual(await page.locator('td.verdict').allInnerTexts(), ['✗ 3 FINDINGS']);
  });
});

describe('every page', () => {
  const own = { overview: '', list: 'batches', trend: 'trend?kind=search&of=etcd%20register', search: `run/${search}/`, matrix: `run/${matrix}/` };
  for (const [name, path] of Object.entries({ ...own, dossier: `page/${dossier}/certification.html` }))
    test(`${name} fits 390 px`, async (t) => {
      const { page, bad } = await open(t, path, { width: 390 });
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
      assert.deepEqual(bad, []);
    });

  for (const [name, path] of Object.entries(own))
    test(`axe finds nothing to mend in ${name}`, async (t) => {
      const { page } = await open(t, path);
      assert.deepEqual(await axeViolations(page), []);
      await page.emulateMedia({ colorScheme: 'dark' });
      assert.deepEqual(await axeViolations(page), []);
    });
});

describe('the files', () => {
  test('below /run/ are as stored, so that a copy can be verified', async () => {
    for (const file of [`${dossier}/certification.html`, `${dossierRun}/report.html`, `${search}/report.html`]) {
      const answer = await fetch(`${server.base}run/${file}`);
      assert.match(answer.headers.get('content-type'), /^text\/html/, file);
      assert.equal(await answer.text(), sample(file));
    }
  });

  test('are pages only where clew writes one', async (t) => {
    const own = await ownStore(t, dossier);
    const others = [`${dossierRun}/nodes/n1/report.html`, `${dossierRun}/certification.html`, `${dossier}/other/runs/a/b/report.html`,
      'job/1/certification.html', 'job/1/nodes/runs/a/b/report.html'];
    own.write('job/1/nodes/campaign.json', '{}');
    for (const file of others) {
      own.write(file, '<head></head><body><p>of a server</p>');
      for (const prefix of ['run', 'page']) {
        const { headers } = await own.get(`${prefix}/${file}`);
        assert.match(headers.get('content-type'), /^text\/plain/, file);
        assert.match(headers.get('content-security-policy'), /sandbox/, file);
      }
    }
    assert.match((await own.get(`page/${dossier}/certification.html`)).headers.get('content-security-policy'), /^default-src 'none'/);
  });

  test('are not reached through a link, nor by a path that a matrix names', async (t) => {
    const own = await ownStore(t);
    mkdirSync(join(own.store, search), { recursive: true });
    for (const file of ['exploration.json', 'report.html']) symlinkSync(join(samples, search, file), join(own.store, search, file));
    own.write(`${matrix}/batch.jsonl`, sample(`${matrix}/batch.jsonl`).replaceAll('/another/machine', samples));
    assert.equal((await own.get(`page/${search}/report.html`)).status, 404);
    assert.match(await own.text(''), /! damaged Search/);
    assert.match(await own.text(`run/${matrix}/`), /4 ✗ VIOLATION etcd register × partition/);
  });

  test('are read again when they change, and damage costs one batch', async (t) => {
    const own = await ownStore(t, search, matrix, dossier);
    assert.doesNotMatch(await own.text(''), /damaged/);
    own.write(`${search}/exploration.json`, '{"schema":');
    assert.match(await own.text(''), /! damaged Search.*DID NOT PASS.*PASSED WITH WAIVERS/);
    own.write(`${search}/exploration.json`, sample(`${search}/exploration.json`));
    own.write(`${search}/finding-1.json`, '');
    own.write(`${matrix}/batch.jsonl`, `${sample(`${matrix}/batch.jsonl`).split('\n')[0]}\n`);
    rmSync(join(own.store, dossier, 'certification.json'));
    assert.match(await own.text(''), /3 FINDINGS.*Its details cannot be read.*\? NOT FINISHED Matrix.*\? NOT FINISHED Dossier of etcd/);
  });
});

describe('shards', () => {
  test('of a matrix are one entry, which is no pass while one is missing', async (t) => {
    const own = await ownStore(t);
    const addShard = (number) => {
      own.write(`test-all/night/${number}-of-2/shard.json`, '{"file":"ci/nightly.toml"}');
      own.write(`test-all/night/${number}-of-2/batch.jsonl`, sample('test-all/20261121T031000.000Z/batch.jsonl').replace('"shard":null', `"shard":"${number}/2"`));
    };
    addShard(1);
    assert.match(await own.text(''), /\? NOT FINISHED Matrix nightly\.toml.*has 1 of its 2 shards/);
    addShard(2);
    assert.match(await own.text('batches'), /1 of 1 .*✓ 2 RUNS PASSED/);
  });

  test('of a search give way to what clew collect has made of them', async (t) => {
    const own = await ownStore(t);
    const whole = sample(`${search}/exploration.json`).replace('"batch":""', '"batch":"night"');
    own.write(`${search}/exploration.json`, whole.replace('"shard":""', '"shard":"1/2"'));
    assert.match(await own.text(''), /register, shard 1\/2/);
    own.write('explore/batch-night/exploration.json', whole);
    assert.doesNotMatch(await own.text(''), /shard 1\/2/);
    assert.match(await own.text('batches'), /2 of 2/);
  });
});

describe('the list of runs skims their results', () => {
  test('and has the verdict of each report, also where a waiver decides it', async () => {
    const verdictIn = (html, pattern) => pattern.exec(html)[1];
    const verdicts = new Set();
    for (const stamp of readdirSync(join(samples, 'etcd-register'))) {
      const listed = verdictIn(await (await fetch(`${server.base}?q=${stamp}`)).text(), /<td class="verdict[^>]*>([^<]*)/);
      assert.equal(listed, verdictIn(sample(`etcd-register/${stamp}/report.html`), /<title>(.*?) ·/), stamp);
      verdicts.add(listed);
    }
    assert.equal(verdicts.size, 4);
  });

  test('without parsing the long lists, which the run\'s own page does', async (t) => {
    const own = await ownStore(t);
    const results = sample('etcd-register/20261121T031100.000Z/results.json');
    own.write('job/1/results.json', results.replaceAll('"configurations": ', '"configurations": ?').replaceAll('"p95_ns": ', '"p95_ns": ?'));
    own.write('job/2/results.json', JSON.stringify(JSON.parse(results)));
    assert.equal((await own.text('')).match(/✓ LINEARIZABLE/g).length, 2);
    assert.match(await own.text('run/job/1/'), /! damaged/);
  });
});

describe('stores of earlier releases', () => {
  const released = async (t, name) => {
    const own = await ownStore(t);
    execFileSync('tar', ['xzf', join(process.env.CLEW_RELEASED, `${name}.tar.gz`), '-C', own.store, '--strip-components=2', `${name}/store`]);
    return own;
  };

  for (const name of ['04ced59', 'c5516dd', '1171891', 'b1c5c80'])
    test(`${name} has its search, and the run of its finding`, async (t) => {
      const { page } = await open(t, '', {}, await released(t, name));
      assert.match(await page.locator('article.batch h3').first().innerText(), /^✗ 1 FINDING\s+Search of etcd 3\.4\.23 register/);
      assert.equal(await page.locator('.v-damaged').count(), 0);
      await page.locator('article.batch ul a').first().click();
      assert.match(await page.locator('td.verdict').innerText(), /^✗/);
    });

  test('9e40eaa has its dossier, whose runs link back to it', async (t) => {
    const { page, bad } = await open(t, '', {}, await released(t, '9e40eaa-campaign'));
    await page.getByRole('link', { name: /^Dossier of etcd/ }).click();
    await page.locator('a[href$="report.html"]').first().click();
    await page.getByRole('link', { name: '← Its dossier' }).click();
    assert.match(await page.locator('h1').innerText(), /^Certification/);
    assert.deepEqual(bad, []);
  });

  test('a comparison has each option once, no hash of a schedule, and fits 390 px', async (t) => {
    const own = await released(t, 'b1c5c80');
    const [first, second] = ['etcd-register/20270105T181958.022Z', 'etcd-register/20270105T182029.935Z'];
    const { page } = await open(t, `compare?run=${first}&run=${second}`, { width: 390 }, own);
    const options = await page.locator('[aria-label="Options that differ"] tbody th').allInnerTexts();
    assert.deepEqual(options.filter((name) => /concurrency|settings|schedule|faults/.test(name)), ['concurrency', 'faults', 'machine: server settings']);
    assert.deepEqual(await page.locator('.scroll').evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.ariaLabel)), []);
    const read = (file) => readFileSync(join(own.store, first, file), 'utf8');
    own.write('copy/1/results.json', read('results.json'));
    own.write('copy/1/run.json', read('run.json').replaceAll('fu8YAK3DjXxU', 'another'));
    assert.match(await own.text(`compare?run=${first}&run=copy/1`), /faults schedule finding-1\.toml schedule finding-1\.toml, with other contents/);
  });
});
