/** The settings for the clients of a start as one value, and the variables and files that are printed from it. */
export { javaProperties } from './client-files.ts';
export {
  clientVariables,
  forgetClientVariables,
  PROJECT_VARIABLE,
  shellExports,
  withOwnVariables,
} from './client-variables.ts';
export type { Listeners } from './client-variables.ts';
export {
  CLIENT_FILES,
  CLIENT_FOLDERS,
  issueSignIn,
  privateFiles,
  readStoredClients,
  signInOfUser,
  writeClients,
  writeUserFiles,
  type StoredClients,
} from './client-folder.ts';
export {
  hasPassword,
  IAM_MODULE,
  isPrintable,
  type ClientSettings,
  type ClientSignIn,
  type Credentials,
  type SignInMethod,
} from './client-settings.ts';
