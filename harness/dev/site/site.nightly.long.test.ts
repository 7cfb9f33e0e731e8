/** Opens the pages of the built site that `interaction.nightly.long.test.ts` leaves out. */
import { describeInChromium } from '../testing/browser.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { buildSiteForTests } from './built.ts';
import { defineSitePageTests, listSitePages, REPRESENTATIVE_PAGES } from './page-tests.ts';

const site = await buildSiteForTests();

/** The many system pages are all alike, so only every 25th page is tested. */
const pages = listSitePages(site).filter((path, i) => !path.startsWith('systems/') || i % 25 === 0);

describeInChromium((_, visit) => {
  defineSitePageTests(
    visit,
    site,
    drawNightlySample(
      'site',
      pages.filter((path) => !REPRESENTATIVE_PAGES.includes(path)),
    ),
  );
});
