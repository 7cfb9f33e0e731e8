/** Names the operating system. Tests replace `process.platform`, so every function reads it when it is called. */

export function getOperatingSystem(): NodeJS.Platform {
  return process.platform;
}

export function isWindows(): boolean {
  return process.platform === 'win32';
}

export function isLinux(): boolean {
  return process.platform === 'linux';
}

/** Returns whether the usual file system treats names that differ only in case as the same. */
export function foldsFileNameCase(): boolean {
  return process.platform === 'win32' || process.platform === 'darwin';
}
