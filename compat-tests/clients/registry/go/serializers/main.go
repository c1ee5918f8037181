// confluent-kafka-go's serializers: `serializers FILE_OF_ORDERS BOOTSTRAP_SERVERS REGISTRY_URL`.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rest"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

type order = map[string]any

// An order, and one version of its schema in each format.
type version struct {
	Order    order
	Avro     json.RawMessage
	JSON     json.RawMessage
	Protobuf json.RawMessage
}

// Functions that serialize and deserialize an order in one format.
type format struct {
	write func(client schemaregistry.Client, topic string, version version) ([]byte, error)
	read  func(client schemaregistry.Client, topic string, value []byte) (order, error)
}

var (
	// By name: first, compatible, incompatible.
	versions         map[string]version
	bootstrapServers string
	registryURL      string
)

func newClient() schemaregistry.Client {
	config := schemaregistry.NewConfig(registryURL)
	config.MaxRetries = 0
	return must(schemaregistry.NewClient(config))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Registers a schema without a serializer, as applications do that keep their schemas in files.
func register(client schemaregistry.Client, topic string, schemaType string, schema json.RawMessage) error {
	info := schemaregistry.SchemaInfo{Schema: string(schema), SchemaType: schemaType}
	_, err := client.Register(topic+"-value", info, false)
	return err
}

var avro = format{
	write: func(client schemaregistry.Client, topic string, version version) ([]byte, error) {
		if err := register(client, topic, "AVRO", version.Avro); err != nil {
			return nil, err
		}
		config := avrov2.NewSerializerConfig()
		config.AutoRegisterSchemas = false
		config.UseLatestVersion = true
		value := order{"id": int(version.Order["id"].(float64))}
		if note, ok := version.Order["note"]; ok {
			value["note"] = note
		}
		return must(avrov2.NewSerializer(client, serde.ValueSerde, config)).Serialize(topic, &value)
	},
	read: func(client schemaregistry.Client, topic string, value []byte) (order, error) {
		read := order{}
		deserializer := must(avrov2.NewDeserializer(client, serde.ValueSerde, avrov2.NewDeserializerConfig()))
		err := deserializer.DeserializeInto(topic, value, &read)
		return read, err
	},
}

var jsonSchema = format{
	write: func(client schemaregistry.Client, topic string, version version) ([]byte, error) {
		if err := register(client, topic, "JSON", version.JSON); err != nil {
			return nil, err
		}
		config := jsonschema.NewSerializerConfig()
		config.AutoRegisterSchemas = false
		config.UseLatestVersion = true
		config.EnableValidation = true
		return must(jsonschema.NewSerializer(client, serde.ValueSerde, config)).Serialize(topic, &version.Order)
	},
	read: func(client schemaregistry.Client, topic string, value []byte) (order, error) {
		read := order{}
		deserializer := must(jsonschema.NewDeserializer(client, serde.ValueSerde, jsonschema.NewDeserializerConfig()))
		err := deserializer.DeserializeInto(topic, value, &read)
		return read, err
	},
}

func orderType(version version) protoreflect.MessageType {
	file := &descriptorpb.FileDescriptorProto{}
	if err := protojson.Unmarshal(version.Protobuf, file); err != nil {
		panic(err)
	}
	messages := must(protodesc.NewFile(file, &protoregistry.Files{})).Messages()
	return dynamicpb.NewMessageType(messages.ByName("Order"))
}

var protobufSchema = format{
	write: func(client schemaregistry.Client, topic string, version version) ([]byte, error) {
		message := orderType(version).New().Interface()
		if err := protojson.Unmarshal(must(json.Marshal(version.Order)), message); err != nil {
			return nil, err
		}
		config := protobuf.NewSerializerConfig()
		return must(protobuf.NewSerializer(client, serde.ValueSerde, config)).Serialize(topic, message)
	},
	read: func(client schemaregistry.Client, topic string, value []byte) (order, error) {
		deserializer := must(protobuf.NewDeserializer(client, serde.ValueSerde, protobuf.NewDeserializerConfig()))
		if err := deserializer.ProtoRegistry.RegisterMessage(orderType(versions["compatible"])); err != nil {
			return nil, err
		}
		message, err := deserializer.Deserialize(topic, value)
		if err != nil {
			return nil, err
		}
		read := order{}
		err = json.Unmarshal(must(protojson.Marshal(message.(proto.Message))), &read)
		return read, err
	},
}

func produce(topic string, value []byte) error {
	producer := must(kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": bootstrapServers}))
	defer producer.Close()
	delivered := make(chan kafka.Event, 1)
	message := &kafka.Message{TopicPartition: kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny}, Value: value}
	if err := producer.Produce(message, delivered); err != nil {
		return err
	}
	return (<-delivered).(*kafka.Message).TopicPartition.Error
}

func consume(topic string, count int) ([][]byte, error) {
	consumer := must(kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": bootstrapServers, "group.id": topic, "auto.offset.reset": "earliest",
	}))
	defer consumer.Close()
	if err := consumer.Subscribe(topic, nil); err != nil {
		return nil, err
	}
	var values [][]byte
	for deadline := time.Now().Add(20 * time.Second); len(values) < count; {
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("%d of %d records in 20 s", len(values), count)
		}
		if message, ok := consumer.Poll(500).(*kafka.Message); ok && message.TopicPartition.Error == nil {
			values = append(values, message.Value)
		}
	}
	return values, nil
}

func expect(actual any, expected any) error {
	// Compares JSON, because the formats return numbers of different types.
	if left, right := must(json.Marshal(actual)), must(json.Marshal(expected)); !reflect.DeepEqual(left, right) {
		return fmt.Errorf("%s instead of %s", left, right)
	}
	return nil
}

func roundTrip(topic string, format format) error {
	for _, name := range []string{"first", "compatible"} {
		value, err := format.write(newClient(), topic, versions[name])
		if err != nil {
			return err
		}
		if err := produce(topic, value); err != nil {
			return err
		}
	}
	values, err := consume(topic, 2)
	if err != nil {
		return err
	}
	for index, name := range []string{"first", "compatible"} {
		read, err := format.read(newClient(), topic, values[index])
		if err != nil {
			return err
		}
		if err := expect(read, versions[name].Order); err != nil {
			return err
		}
	}
	return expect(must(newClient().GetAllVersions(topic+"-value")), []int{1, 2})
}

func incompatibleSchema(topic string, format format) error {
	incompatible := versions["incompatible"]
	_, err := format.write(newClient(), topic, incompatible)
	var failure *rest.Error
	if !errors.As(err, &failure) || failure.Code/100 != 409 {
		return fmt.Errorf("the schema was not rejected with status 409: %v", err)
	}
	return expect(must(newClient().GetAllVersions(topic+"-value")), []int{1, 2})
}

func check(title string, run func(string, format) error, topic string, format format) {
	line := map[string]string{"title": title}
	if err := run(topic, format); err != nil {
		line["error"] = err.Error()
	}
	fmt.Println(string(must(json.Marshal(line))))
}

func main() {
	if err := json.Unmarshal(must(os.ReadFile(os.Args[1])), &versions); err != nil {
		panic(err)
	}
	bootstrapServers, registryURL = os.Args[2], os.Args[3]
	for _, each := range []struct {
		name   string
		format format
	}{{"avro", avro}, {"json", jsonSchema}, {"protobuf", protobufSchema}} {
		topic := "go-" + each.name
		check(each.name+": the producer registers schemas, and the consumer finds them", roundTrip, topic, each.format)
		check(each.name+": an incompatible schema is rejected with status 409", incompatibleSchema, topic, each.format)
	}
}
