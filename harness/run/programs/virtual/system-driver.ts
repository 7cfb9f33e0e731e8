/**
 * Runs the functions of a system's definition inside the simulation, on a machine that no fault targets. Each
 * trial therefore has its own instance of the definition, with the virtual clock, network and random numbers.
 */

import { env } from 'node:process';
import { cleanProgramOutput } from '../../../base/secrets/clean-text.ts';
import { redactProgramError } from '../../../base/secrets/hide.ts';
import { requireClusterSystem } from '../../../base/subject.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { importUserModule } from '../../../base/util/modules.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import type { VirtualProcess } from './runtime/process.ts';
import type { ProgramSimulation } from './simulation.ts';

/** As in a live run, nodes can resolve this name. */
const HOST_NAME = 'client';

export class SystemDriver {
  readonly #simulation: ProgramSimulation;
  readonly #process: VirtualProcess;

  constructor(simulation: ProgramSimulation) {
    this.#simulation = simulation;
    this.#process = simulation.addMachine(HOST_NAME).launch({
      env,
      onExit: ({ error, code, signal }) => {
        if (signal !== null) return;
        const reason = error ? cleanProgramOutput(error.message) : `exit code ${code}`;
        const { file: where } = requireClusterSystem(simulation.plan.pattern);
        simulation.fail(
          new FlatlineError('invalid-file', `the system’s definition failed: ${reason}`, { where }),
        );
      },
    });
    // The process must stay between calls, although it has nothing to wait for.
    this.#process.handles.add({ hasRef: () => true, release: () => undefined });
  }

  /** Adds a warning to the report. */
  warn(message: string): void {
    this.#process.warnings.add(message);
  }

  /** Imports the definition, which planning has validated. */
  loadSystem(file: string): Promise<System> {
    return this.call(async () => (await importUserModule(file)).default as System);
  }

  /**
   * Runs `work` in the driver's process. Settles between turns, so the code after it runs as flatline's own.
   */
  call<T>(work: () => T | Promise<T>): Promise<T> {
    const { scheduler } = this.#simulation;
    return new Promise((resolve, reject) => {
      this.#process.post(() => {
        Promise.resolve()
          .then(work)
          .then(
            (result) => scheduler.callHarness(() => resolve(result)),
            (error: unknown) => scheduler.callHarness(() => reject(redactProgramError(error))),
          );
      });
    });
  }
}
