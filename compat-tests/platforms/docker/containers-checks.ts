/** `ottla run --containers` before a real engine. To Ottla, the image of this suite is any other one. */
import assert from 'node:assert/strict';
import { IMAGE, OTTLA, output, type Checks } from './engine.ts';

const inRun = (script: string): Promise<string> => output(OTTLA, ['run', '--containers', '--', 'sh', '-ec', script]);

/** The names of the fields that libraries read. */
function fieldsOf(inspection: string): string[] {
  const [all] = JSON.parse(inspection) as [Record<string, object>];
  return ['State', 'Config'].flatMap((part) => Object.keys(all[part] ?? {})).concat(Object.keys(all));
}

export const containersChecks: Checks = {
  async '--containers passes other containers on, with their input and exit codes'({ label }) {
    const script = `id=$(docker run -d --label ${label} --entrypoint sh ${IMAGE} -c 'sleep 60')
      echo input | docker exec -i $id cat; docker exec $id sh -c 'exit 3' || echo $?`;
    assert.equal(await inRun(script), 'input\n3');
  },
  async '--containers describes its containers with the fields of the engine'({ label }) {
    const inspect = (image: string) => inRun(`docker inspect $(docker create --label ${label} ${image} true)`);
    const [real, own] = [fieldsOf(await inspect(IMAGE)), fieldsOf(await inspect('apache/kafka'))];
    const optional = /^(Health|Healthcheck|ExposedPorts|StopSignal|ImageManifestDescriptor|Storage)$/;
    assert.deepEqual(
      real.filter((name) => !own.includes(name) && !optional.test(name)),
      [],
    );
  },
};
