/** Values of Apache Kafka's configs by name. Numbers and booleans work as text does. */
export type Configs = Readonly<Record<string, string | number | boolean>>;

/** A topic to create: its name, or its name with partitions and configs. */
export type TopicToCreate =
  | string
  | {
      readonly name: string;
      /** By default, the broker's `num.partitions`. */
      readonly partitions?: number;
      readonly config?: Configs;
    };
