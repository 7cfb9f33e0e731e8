/** Opens the page in which a client of the browser environment runs. Other roles never load its code. */

import type { PageAction } from '../../../base/event-log.ts';
import { createLocalAnswerNotice, omitIdentifiers, type RoleNotice } from '../../../base/notice.ts';
import type { PageContext } from '../../../catalogue/systems/connection/page/context.ts';
import type { RoleSelection } from './role-definition.ts';
import { createUncaughtErrorNotice } from './role-errors.ts';
import type { RoleAddress } from './role-messages.ts';

type PageModule = typeof import('../../../catalogue/systems/connection/page/open-page.ts');

interface PageListener {
  notify(notice: RoleNotice): void;
  onLocalAnswer(method: string, url: URL): void;
  onAction(action: PageAction): void;
}

let pageModule: PageModule | undefined;

/** Virtual time calls this before a trial. An import inside a virtual process would be repeated for each page. */
export async function preparePages(): Promise<void> {
  pageModule ??= await import('../../../catalogue/systems/connection/page/open-page.ts');
  const { prepareDomLibrary } = await import('../../../catalogue/systems/connection/page/dom-library.ts');
  prepareDomLibrary();
}

export async function openRolePage(
  { file, setup }: RoleSelection,
  server: RoleAddress,
  imported: Promise<unknown>,
  { notify, onLocalAnswer, onAction }: PageListener,
): Promise<PageContext> {
  if (!pageModule) await preparePages();
  return pageModule!.openPage({
    file,
    server,
    servesHttp: setup?.builtInPeer !== 'server' || setup.transport === 'event-stream',
    imported,
    onAction,
    onNavigation: (url) => notify(createNavigationNotice(url)),
    onLocalAnswer: (method, url) => {
      notify(createLocalAnswerNotice(method, url));
      onLocalAnswer(method, url);
    },
    onUncaughtError: (thrown) => notify(createUncaughtErrorNotice(thrown, file)),
  });
}

function createNavigationNotice({ protocol, host, pathname }: URL): RoleNotice {
  return {
    id: 'navigation-ignored',
    message: 'the page tried to load these addresses, which flatline ignores',
    subject: `${protocol}//${host}${omitIdentifiers(pathname)}`,
    advice: 'if the client recovers by reloading, let the file replace location.reload with a new start',
  };
}
