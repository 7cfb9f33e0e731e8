/** Tells `base/platform/` that it runs on another operating system. */
import { onTestFinished } from 'vitest';

/** Lasts until the test has finished. Child processes and threads still see the real system. */
export function pretendOperatingSystem(platform: NodeJS.Platform): void {
  const original = Object.getOwnPropertyDescriptor(process, 'platform')!;
  Object.defineProperty(process, 'platform', { ...original, value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', original));
}
