/** What flatline's own container image advises instead of installing programs, which its user may not do. */

export const IMAGE_REASON = "flatline's image is not made for them";

export const IMAGE_FIX =
  'install flatline on a Linux host or in a virtual machine. This image runs detectors, protocols and connection systems, and models such as -d system:etcd';

/** Returns whether this process runs in the image of docker/Dockerfile, which sets the variable. */
export function isInFlatlineImage(): boolean {
  return process.env['FLATLINE_IN_IMAGE'] === '1';
}
