/** Optional sound for the experiments. */

let audio: AudioContext | undefined;

/**
 * Plays the short beep of one heartbeat.
 * @param pitch the frequency in Hz
 */
export function playBeep(pitch = 880): void {
  audio ??= new AudioContext();
  const tone = audio.createOscillator();
  const volume = audio.createGain();
  const now = audio.currentTime;
  tone.frequency.value = pitch;
  volume.gain.setValueAtTime(0.12, now);
  volume.gain.exponentialRampToValueAtTime(0.001, now + 0.12);
  tone.connect(volume).connect(audio.destination);
  tone.start(now);
  tone.stop(now + 0.13);
}
