import { COMMON_TYPE_FILES } from '../../../protobuf-files/index.ts';

/**
 * Types that a schema can use without a reference. Only their names are needed, because their content never changes.
 * confluent.Meta also has its fields, since normalization merges options of this type.
 */
const GOOGLE_PROTOBUF = `
package google.protobuf;
message Any {} message Duration {} message Empty {} message FieldMask {} message SourceContext {} message Timestamp {}
message Api {} message Method {} message Mixin {}
message Struct {} message Value {} message ListValue {} enum NullValue {}
message DoubleValue {} message FloatValue {} message Int64Value {} message UInt64Value {} message Int32Value {}
message UInt32Value {} message BoolValue {} message StringValue {} message BytesValue {}
message Type {} message Field { enum Kind {} enum Cardinality {} } message Enum {} message EnumValue {} message Option {}
enum Syntax {} enum Edition {} enum SymbolVisibility {}
message FileDescriptorSet {} message FileDescriptorProto {}
message DescriptorProto { message ExtensionRange {} message ReservedRange {} }
message ExtensionRangeOptions { message Declaration {} enum VerificationState {} }
message FieldDescriptorProto { enum Type {} enum Label {} }
message OneofDescriptorProto {} message EnumDescriptorProto { message EnumReservedRange {} }
message EnumValueDescriptorProto {} message ServiceDescriptorProto {} message MethodDescriptorProto {}
message FileOptions { enum OptimizeMode {} } message MessageOptions {}
message FieldOptions {
  enum CType {} enum JSType {} enum OptionRetention {} enum OptionTargetType {} message EditionDefault {} message FeatureSupport {}
}
message OneofOptions {} message EnumOptions {} message EnumValueOptions {} message ServiceOptions {}
message MethodOptions { enum IdempotencyLevel {} } message UninterpretedOption { message NamePart {} }
message FeatureSet {
  enum FieldPresence {} enum EnumType {} enum RepeatedFieldEncoding {} enum Utf8Validation {} enum MessageEncoding {}
  enum JsonFormat {} enum EnforceNamingStyle {} message VisibilityFeature { enum DefaultSymbolVisibility {} }
}
message FeatureSetDefaults { message FeatureSetEditionDefault {} }
message SourceCodeInfo { message Location {} } message GeneratedCodeInfo { message Annotation { enum Semantic {} } }
`;

const CONFLUENT = `
syntax = "proto3";
package confluent;
message Meta {
  string doc = 1;
  repeated string params = 2;
  repeated string tags = 3;
  repeated .confluent.Rule rules = 4;
}
message Rule {}
extend .google.protobuf.FileOptions { .confluent.Meta file_meta = 1088; }
extend .google.protobuf.MessageOptions { .confluent.Meta message_meta = 1088; }
extend .google.protobuf.FieldOptions { .confluent.Meta field_meta = 1088; }
extend .google.protobuf.EnumOptions { .confluent.Meta enum_meta = 1088; }
extend .google.protobuf.EnumValueOptions { .confluent.Meta enum_value_meta = 1088; }
`;

export const KNOWN_FILES = [GOOGLE_PROTOBUF, CONFLUENT, ...COMMON_TYPE_FILES.values()];

export const isKnownFile = (name: string): boolean => /^(google\/(protobuf|type)|confluent)\//.test(name);
