import assert from 'node:assert/strict';
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { AxeBuilder } from '@axe-core/playwright';
import { chromium, type Browser, type Locator, type Page } from 'playwright-core';
import { killOnExit } from '../support/kill-on-exit.ts';
import type { Command } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';

const TIMEOUT_MS = 60_000;

export async function launchBrowser(): Promise<Browser> {
  execFileSync(join(import.meta.dirname, 'install.sh'), { stdio: 'inherit' });
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  return await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic'] });
}

/** A process of `zabctl console` or `kubectl zab console`, and a tab that shows it. */
export class ConsoleUnderTest {
  readonly page: Page;
  /** With the token. */
  readonly url: URL;
  readonly process: ChildProcess;
  /** Exceptions of the page, violations of its security policy, and requests to other sites. */
  readonly problems: string[] = [];

  /** The tab is empty until `open`. */
  static async start(browser: Browser, { program, args }: Command): Promise<ConsoleUnderTest> {
    const child = spawn(program, [...args, '--no-open'], { stdio: ['ignore', 'pipe', 'pipe'] });
    killOnExit(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
    const printed = () => /http:\S+(?=\n)/.exec(output)?.[0];
    const url = await waitFor('the console prints its address', printed, {
      timeoutMs: TIMEOUT_MS,
      explain: () => output,
    });
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
    context.setDefaultTimeout(TIMEOUT_MS);
    return new ConsoleUnderTest(child, new URL(url), await context.newPage());
  }

  private constructor(child: ChildProcess, url: URL, page: Page) {
    this.process = child;
    this.url = url;
    this.page = page;
    page.on('pageerror', (error) => this.problems.push(String(error)));
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) this.problems.push(message.text());
    });
    page.on('request', (request) => {
      if (new URL(request.url()).origin !== url.origin) this.problems.push(request.url());
    });
  }

  /** @param view Such as `tree?path=/a`. */
  async open(view: string): Promise<void> {
    await this.page.goto('about:blank');
    await this.page.goto(`${this.url.origin}/${view}${this.url.hash}`);
  }

  /** The card with this text in its heading. */
  card(title: string | RegExp): Locator {
    return this.page.locator('.card').filter({ has: this.page.getByRole('heading', { name: title }) });
  }

  /** Waits until the text of an element matches. All white space counts as one blank. */
  async shows(expected: RegExp, within: Locator = this.page.locator('body')): Promise<void> {
    const text = async (): Promise<string> => (await within.allInnerTexts()).join(' ').replaceAll(/\s+/g, ' ');
    const explain = async (): Promise<string> => (await this.page.locator('body').innerText()).slice(0, 3000);
    await waitFor(`the page shows ${expected}`, async () => expected.test(await text()), {
      timeoutMs: TIMEOUT_MS,
      intervalMs: 200,
      explain,
    });
  }

  /** Checks the present view with axe in light, dark and narrow. With the variable SCREENSHOTS, it saves each into that folder. */
  async checkAppearance(name: string): Promise<void> {
    const { page } = this;
    for (const [colorScheme, width] of [
      ['dark', 1280],
      ['light', 380],
      ['light', 1280],
    ] as const) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      const folder = process.env['SCREENSHOTS'];
      if (folder) await page.screenshot({ path: join(folder, `${name}-${colorScheme}-${width}.png`), fullPage: true });
      // The default mode opens a second tab for each run.
      const { violations } = await new AxeBuilder({ page }).setLegacyMode().options({ preload: false }).analyze();
      const found = violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
      assert.deepEqual(found, [], `${name}, ${colorScheme}, ${width} px`);
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width, `${name} fits ${width} px`);
    }
    assert.deepEqual(this.problems, []);
  }

  async stopProcess(): Promise<void> {
    if (this.process.kill()) await once(this.process, 'exit');
  }

  async stop(): Promise<void> {
    await this.page.context().close();
    await this.stopProcess();
  }
}
