/** The keepalive options of a TCP socket, as libuv sets them and Linux keeps them. */
import type { KeepAliveSettings } from '../../network/keepalive.ts';
import { toUvStatus, type UvStatus } from './status.ts';

/** Linux's `tcp_keepalive_time`, `tcp_keepalive_intvl` and `tcp_keepalive_probes`. */
const KERNEL_DEFAULTS: KeepAliveSettings = { idle: 7_200_000, interval: 75_000, count: 9 };
/** Linux's `MAX_TCP_KEEPIDLE`, which equals `MAX_TCP_KEEPINTVL`, and `MAX_TCP_KEEPCNT`. */
const MAX_SECONDS = 32_767;
const MAX_PROBES = 127;
/** What libuv sets if the program passes a delay only. */
const LIBUV_INTERVAL_SECONDS = 1;
const LIBUV_PROBES = 10;
/**
 * The delay with which `uv__stream_open` turns keepalive on, if it was asked for before the socket existed.
 */
const LIBUV_EARLY_IDLE_SECONDS = 60;

export class KeepAliveOptions {
  #isOn = false;
  #settings = KERNEL_DEFAULTS;

  /** The settings in force, or undefined if keepalive is off. */
  get current(): KeepAliveSettings | undefined {
    return this.#isOn ? this.#settings : undefined;
  }

  /**
   * Follows a call on a handle that is neither bound nor connecting, of which libuv keeps only the switch.
   */
  setBeforeOpening(isOn: boolean): void {
    this.#settings = KERNEL_DEFAULTS;
    this.set(isOn, LIBUV_EARLY_IDLE_SECONDS);
  }

  /**
   * Follows `uv__tcp_keepalive`, which sets one option after another and stops at an invalid one. A delay of
   * 0 therefore turns keepalive on with the earlier settings.
   */
  set(
    isOn: boolean,
    idleSeconds: number,
    intervalSeconds = LIBUV_INTERVAL_SECONDS,
    count = LIBUV_PROBES,
  ): UvStatus {
    this.#isOn = isOn;
    if (!isOn) return 0;
    const invalid = toUvStatus('EINVAL');
    if (idleSeconds === 0 || intervalSeconds === 0 || count === 0) return invalid;
    if (idleSeconds < 0 || idleSeconds > MAX_SECONDS) return invalid;
    this.#settings = { ...this.#settings, idle: 1000 * idleSeconds };
    if (intervalSeconds > MAX_SECONDS) return invalid;
    this.#settings = { ...this.#settings, interval: 1000 * intervalSeconds };
    if (count > MAX_PROBES) return invalid;
    this.#settings = { ...this.#settings, count };
    return 0;
  }
}
