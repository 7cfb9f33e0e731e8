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
