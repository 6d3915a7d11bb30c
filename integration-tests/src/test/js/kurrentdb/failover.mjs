import { setTimeout } from 'node:timers/promises';
import { CancelledError, DeadlineExceededError, KurrentDBClient, NotLeaderError, UnavailableError } from '@kurrent/kurrentdb-client';

const TEMPORARY = [UnavailableError, DeadlineExceededError, CancelledError, NotLeaderError];
const GRPC_UNAVAILABLE = 14;

/** @param {unknown} error */
const isTemporary = (error) =>
  TEMPORARY.some((kind) => error instanceof kind) || (error instanceof Error && 'code' in error && error.code === GRPC_UNAVAILABLE);

/** @type {<T>(action: () => Promise<T>, patienceMs?: number) => Promise<T>} */
export const retry = async (action, patienceMs = 60_000) => {
  const deadline = Date.now() + patienceMs;
  for (;;) {
    try {
      return await action();
    } catch (error) {
      if (!isTemporary(error) || Date.now() > deadline) throw error;
      console.warn(`calling the store again after ${String(error)}`);
    }
    await setTimeout(500);
  }
};

/**
 * Returns a `retry` for readStream and readAll, which replaces its client, since they never leave a failed node.
 * @type {(connectionString: string) => <T>(read: (client: KurrentDBClient) => Promise<T>) => Promise<T>}
 */
export const reader = (connectionString) => {
  let client = KurrentDBClient.connectionString(connectionString);
  return (read) => {
    let attempts = 0;
    return retry(() => {
      if (attempts++ > 0) client = KurrentDBClient.connectionString(connectionString);
      return read(client);
    });
  };
};
