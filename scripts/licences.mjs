// Collects the licences of the packages that are bundled into dist/.
import { readdirSync, readFileSync } from 'node:fs';

const PACKAGE = /(?:^|\/)node_modules\/((?:@[^/]+\/)?[^/]+)\/(?!.*node_modules\/)/;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)/i;

/** The message definitions are generated from those of Apache Kafka, see scripts/transcribe-messages.ts. */
const KAFKA = `Apache Kafka 4.4.0 (Apache-2.0, the text of which is in the file LICENSE of this package): definitions of messages

Apache Kafka
Copyright 2026 The Apache Software Foundation.

This product includes software developed at
The Apache Software Foundation (https://www.apache.org/).
`;

/** Returns the sorted directories of the bundled packages. @param paths of the bundled modules, relative to the checkout */
export function bundledPackages(paths) {
  // The output contains helper functions of both bundlers.
  const folders = new Set(['node_modules/esbuild', 'node_modules/rolldown']);
  for (const path of paths) {
    const match = PACKAGE.exec(path);
    if (match !== null) folders.add(path.slice(0, match.index + match[0].length - 1));
  }
  return [...folders].sort();
}

const licenceFiles = (folder) => readdirSync(folder).filter((file) => LICENCE_FILE.test(file));

/** Returns the text of dist/LICENSES.txt. Throws if a package has no licence file. */
export function licencesText(root, folders) {
  const sections = folders.map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(`${root}${folder}/package.json`, 'utf8'));
    // Some packages of the AWS SDK have no licence file. They have the licence of the client, which the same repository publishes.
    const isLikeClient =
      name.startsWith('@aws-sdk/') && license === 'Apache-2.0' && licenceFiles(root + folder).length === 0;
    const home = isLikeClient ? `${root}node_modules/@aws-sdk/client-s3` : root + folder;
    const files = licenceFiles(home);
    if (files.length === 0) throw new Error(`${name} is bundled, but has no licence file`);
    const texts = files.map((file) => readFileSync(`${home}/${file}`, 'utf8').trim());
    return `${name} ${version} (${license})\n\n${texts.join('\n\n')}\n`;
  });
  return ['The files in this folder contain code of these packages:\n', KAFKA, ...sections].join(
    `\n${'-'.repeat(80)}\n\n`,
  );
}
