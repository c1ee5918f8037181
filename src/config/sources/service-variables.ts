/**
 * Whether Kubernetes or a link of Docker has set the variable. For a Service named kafka-advertised, every pod of the namespace gets
 * KAFKA_ADVERTISED_PORT=tcp://10.0.0.1:9092, KAFKA_ADVERTISED_SERVICE_HOST and more.
 */
export const isServiceVariable = (name: string, value = ''): boolean =>
  /_(SERVICE_(HOST|PORT(_.+)?)|PORT_\d+_(TCP|UDP|SCTP)(_(ADDR|PORT|PROTO))?)$/.test(name) ||
  (name.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value));
