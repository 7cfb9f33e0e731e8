/**
 * Hides the globals of a page from all other processes. A DOM has hundreds, too many to define at each turn.
 * The globals that a page adds are therefore in one object, from which `globalThis` inherits while the page
 * is resident (see `current.ts`). Most globals of Node.js that a page replaces are local to each process
 * anyway. The rest are swapped one by one.
 *
 * Each switch makes V8 forget the getters of globals, so code that handles every message imports `Buffer`.
 */
import {
  PROTECTED_GLOBALS,
  redirectPageGlobals,
} from '../../../../catalogue/systems/connection/page/globals.ts';
import {
  addLazyContextSwitch,
  getCurrentProcess,
  getResidentProcess,
  isLocalProperty,
  ProcessLocal,
} from './current.ts';
import { readActualDescriptor } from './global-descriptors.ts';
import type { VirtualProcess } from './process.ts';

interface PageGlobals {
  readonly added: object;
  /** The globals of Node.js that have another meaning in the page. */
  readonly originals: Map<PropertyKey, PropertyDescriptor>;
  /**
   * The properties that are swapped out: those of Node.js while the page is resident, and otherwise the
   * page's.
   */
  readonly replaced: Map<PropertyKey, PropertyDescriptor | undefined>;
  /** Set once the page has redefined or deleted a global that flatline's own code may need. */
  hasChangedLocalGlobal: boolean;
}

/** Unlike its replacement, the original does not count as creating a global. */
const { defineProperty } = Reflect;
const globalPrototype = Object.getPrototypeOf(globalThis) as object;
const pages = new ProcessLocal<PageGlobals | undefined>(() => undefined);

function findCurrentPage(): PageGlobals | undefined {
  const owner = getCurrentProcess();
  return owner && pages.get(owner);
}

export function isPageProcess(owner: VirtualProcess): boolean {
  return pages.get(owner) !== undefined;
}

/** Whether the resident process is a page that has its own version of this global of Node.js. */
export function isReplacedByPage(key: PropertyKey): boolean {
  const owner = getResidentProcess();
  return owner !== undefined && pages.get(owner)?.originals.has(key) === true;
}

/** Call this before the present process redefines globals. Those that a page has replaced stay its own. */
export function noteRedefinedGlobals(keys: readonly PropertyKey[]): void {
  const page = findCurrentPage();
  if (!page) return;
  for (const key of keys) noteChangedGlobal(page, key);
}

function noteChangedGlobal(page: PageGlobals, key: PropertyKey): void {
  const original = page.originals.get(key);
  if (!original || page.replaced.has(key)) return;
  page.replaced.set(key, original);
  page.hasChangedLocalGlobal = true;
}

function becomePage(owner: VirtualProcess): PageGlobals {
  const page = { added: {}, originals: new Map(), replaced: new Map(), hasChangedLocalGlobal: false };
  pages.set(owner, page);
  Object.setPrototypeOf(globalPrototype, page.added);
  return page;
}

function defineGlobalOfPage(name: string, descriptor: PropertyDescriptor): void {
  const owner = getCurrentProcess()!;
  const { added, originals, replaced } = pages.get(owner) ?? becomePage(owner);
  const original = readActualDescriptor(globalThis, name);
  if (!original) {
    defineProperty(added, name, descriptor);
    return;
  }
  originals.set(name, original);
  // `ignoreAssignmentsOfPages` has protected these already.
  if (PROTECTED_GLOBALS.includes(name)) return;
  if ('value' in descriptor && isLocalProperty(original)) {
    Reflect.set(globalThis, name, descriptor.value);
    return;
  }
  replaced.getOrInsert(name, original);
  defineProperty(globalThis, name, descriptor);
}

function ignoreAssignmentsOfPages(name: string): void {
  const assign = readActualDescriptor(globalThis, name)!.set!;
  defineProperty(globalThis, name, {
    set(value: unknown): void {
      if (!findCurrentPage()) assign.call(globalThis, value);
    },
  });
}

function noteDeletedGlobals(page: PageGlobals): void {
  for (const key of page.originals.keys()) if (!Object.hasOwn(globalThis, key)) noteChangedGlobal(page, key);
}

function swapReplacedGlobals({ replaced }: PageGlobals): void {
  for (const [key, other] of replaced) {
    replaced.set(key, readActualDescriptor(globalThis, key));
    if (other) defineProperty(globalThis, key, other);
    else Reflect.deleteProperty(globalThis, key);
  }
}

export function installPageGlobals(): void {
  redirectPageGlobals(defineGlobalOfPage);
  PROTECTED_GLOBALS.forEach(ignoreAssignmentsOfPages);
  addLazyContextSwitch({
    enter(owner) {
      const page = pages.get(owner);
      if (!page) return;
      Object.setPrototypeOf(globalPrototype, page.added);
      swapReplacedGlobals(page);
    },
    leave(owner) {
      const page = pages.get(owner);
      if (!page) return;
      Object.setPrototypeOf(globalPrototype, Object.prototype);
      swapReplacedGlobals(page);
    },
    mustLeave(owner) {
      const page = pages.get(owner);
      if (!page) return false;
      noteDeletedGlobals(page);
      return page.hasChangedLocalGlobal;
    },
  });
}
