import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { chromium as launcher, type Browser, type Locator, type Page } from 'playwright-core';
import { chromium } from '../../support/toolchain.ts';
import { PATIENCE_MS } from './served.ts';

const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const SERIOUS = `axe.run({ resultTypes: ['violations'] }).then(({ violations }) => violations
  .filter(({ impact }) => impact === 'serious' || impact === 'critical')
  .map(({ id, nodes }) => id + ': ' + nodes[0].html.slice(0, 150) + ' ' + nodes[0].failureSummary))`;
const FLAGS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

export const WIDE = { width: 1360, height: 820 };
export const NARROW = { width: 390, height: 800 };

export const launchBrowser = async (): Promise<Browser> =>
  launcher.launch({ executablePath: await chromium(), args: FLAGS });

/** A person at the console, who finds things by their labels and texts. */
export class Visitor {
  /** The folder for the pictures of `shoot`; without it, none are taken. */
  static screenshots: string | undefined;
  readonly page: Page;
  readonly #url: string;
  /** Errors of scripts, violations of the content security policy, and requests to other hosts. */
  readonly #problems: string[] = [];

  private constructor(page: Page, url: string) {
    this.page = page;
    this.#url = url;
    page.setDefaultTimeout(PATIENCE_MS);
    page.on('pageerror', ({ message }) => this.#problems.push(message));
    page.on('console', (line) => /Content.Security|Trusted/i.test(line.text()) && this.#problems.push(line.text()));
    page.on(
      'request',
      (sent) => sent.url().includes(url) || sent.url().startsWith('data:') || this.#problems.push(sent.url()),
    );
  }

  static async at(browser: Browser, url: string): Promise<Visitor> {
    const context = await browser.newContext({ viewport: WIDE, timezoneId: 'UTC', reducedMotion: 'reduce' });
    return new Visitor(await context.newPage(), url);
  }

  /**
   * Resolves when the view before is gone.
   * @param path the part of the URL after `#/`
   */
  async open(path: string): Promise<void> {
    if (!this.page.url().startsWith(this.#url)) return void (await this.page.goto(`${this.#url}/#/${path}`));
    await this.page.evaluate(`new Promise((shown) => {
      const before = location.href;
      location.hash = ${JSON.stringify(`#/${path}`)};
      if (location.href === before) shown();
      else addEventListener('hashchange', () => shown(), { once: true });
    })`);
  }

  get dialog(): Locator {
    return this.page.locator('dialog[open]');
  }

  async sees(text: string | RegExp, within = this.page.locator('body')): Promise<void> {
    try {
      await within.getByText(text).filter({ visible: true }).first().waitFor();
    } catch (cause) {
      const shown = await this.page.locator('dialog[open], main').last().innerText();
      throw new Error(`${String(text)} is not in: ${this.#problems.join()} ${shown}`, { cause });
    }
  }

  async click(name: string, within = this.page.locator('body')): Promise<void> {
    await within.getByRole('button', { name, exact: true }).click();
  }

  /** Checks that the page has none of these buttons, once it knows the rights of its user. */
  async lacks(...names: readonly string[]): Promise<void> {
    await Promise.all([this.page.waitForResponse('**/api/allowed'), this.page.reload()]);
    await this.page.locator('main .card').first().waitFor();
    await this.page.locator('.skeleton').first().waitFor({ state: 'detached' });
    for (const name of names) assert.equal(await this.page.getByRole('button', { name }).count(), 0, name);
  }

  async shoot(name: string): Promise<void> {
    if (Visitor.screenshots === undefined) return;
    await this.page.locator('.skeleton').first().waitFor({ state: 'detached' });
    for (const width of [NARROW.width, 1280, 1920]) {
      await this.page.setViewportSize({ ...WIDE, width });
      await this.page.screenshot({ path: join(Visitor.screenshots, `${name}-${width}.png`) });
    }
    await this.page.setViewportSize(WIDE);
    await this.checkAccessibility();
  }

  /** Fills the fields of the dialog by their labels. */
  async fill(
    fields: Readonly<Record<string, string | { readonly choose: string }>>,
    within = this.dialog,
  ): Promise<void> {
    for (const [label, value] of Object.entries(fields)) {
      const field = within.getByLabel(label, { exact: true });
      await (typeof value === 'string' ? field.fill(value) : field.selectOption({ label: value.choose }));
    }
  }

  /** Submits the dialog, and waits for the text of its result. */
  async submit(result: string | RegExp): Promise<void> {
    await this.dialog.locator('form > .actions > button').last().click();
    await this.dialog.locator('[aria-busy=true]').waitFor({ state: 'detached' });
    await this.sees(result);
  }

  rows(table: string): Locator {
    return this.page.locator(`table[aria-label="${table}"] tbody tr[aria-rowindex]`);
  }

  async seesRow(table: string, ...texts: readonly (string | RegExp)[]): Promise<void> {
    await this.sees(
      /./,
      texts.reduce((rows, hasText) => rows.filter({ hasText }), this.rows(table)),
    );
  }

  /** Waits until the table has just one row, with this text. */
  async seesOnly(table: string, text: string): Promise<void> {
    await this.sees(text, this.page.locator(`table[aria-label="${table}"][aria-rowcount="2"]`));
  }

  /** Waits until the table starts with rows that have these texts. */
  async seesFirst(table: string, ...texts: readonly string[]): Promise<void> {
    for (const [at, text] of texts.entries()) await this.sees(text, this.rows(table).nth(at));
  }

  async checkAccessibility(): Promise<void> {
    if ((await this.page.evaluate('typeof axe')) === 'undefined') await this.page.evaluate(AXE);
    assert.deepEqual(await this.page.evaluate(SERIOUS), [], this.page.url());
  }

  /** The markup of the checks has the class `injected`. */
  async checkPage(): Promise<void> {
    assert.equal(await this.page.locator('.injected').count(), 0);
    assert.deepEqual(this.#problems.splice(0), []);
  }
}
