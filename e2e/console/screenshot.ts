import { join } from 'node:path';
import { Ensemble } from '../support/ensemble.ts';
import { nodeCommand } from '../support/server-programs.ts';
import { ConsoleUnderTest, launchBrowser } from './browser.ts';
import { Workload } from './workload.ts';

// The program behind `make screenshot`: the console, while the examples of the guide run.

const browser = await launchBrowser();
const ensemble = await Ensemble.start({ kind: 'zabkeeper' });
const workload = new Workload(ensemble.connectString);
try {
  await Promise.all([
    workload.queue('Locks', '/shop/locks/inventory', 'checkout-2', 'checkout-0', 'restock-job'),
    workload.queue('Locks', '/shop/locks/migration', 'orders-1', 'orders-0'),
    workload.queue('Election', '/shop/scheduler/leader', 'scheduler-1', 'scheduler-0', 'scheduler-2'),
    workload.queue('Election', '/shop/search/leader', 'indexer-0', 'indexer-1'),
    workload.queue('Discovery', '/shop/services/payments', 'payments-0:8443', 'payments-1:8443'),
    workload.queue('Discovery', '/shop/services/shipping', 'shipping-0:8443', 'shipping-1:8443'),
  ]);
  const ui = await ConsoleUnderTest.start(
    browser,
    nodeCommand('zabctl', ['--server', ensemble.connectString, 'console']),
  );
  const page = await browser.newPage({ viewport: { width: 1280, height: 640 }, deviceScaleFactor: 1.5 });
  await page.goto(`${ui.url.origin}/recipes${ui.url.hash}`);
  for (const text of ['restock-job', 'Serving']) await page.getByText(text).waitFor();
  await page.screenshot({ path: join(import.meta.dirname, '../../docs/console.png') });
  await ui.stop();
} finally {
  await Promise.all([browser.close(), workload.stop()]);
  await ensemble.stop();
}
