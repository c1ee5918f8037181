/**
 * Behind a proxy, NODE_EXTRA_CA_CERTS is set for npm. Each start of Node then reads these certificates, which can take longer than the
 * start of a broker. The suites start many processes, so only their downloads get the variable.
 */
const NAME = 'NODE_EXTRA_CA_CERTS';
const HIDDEN_NAME = 'COMPAT_EXTRA_CA_CERTS';

/** Removes the variable for all later child processes. */
export function hideExtraCertificates(): void {
  if (process.env[NAME] !== undefined) process.env[HIDDEN_NAME] = process.env[NAME];
  delete process.env[NAME];
}

/** The variables for a call of npm that may download. */
export const downloadVariables = (): NodeJS.ProcessEnv => ({ [NAME]: process.env[HIDDEN_NAME], ...process.env });
