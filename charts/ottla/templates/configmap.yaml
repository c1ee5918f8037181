{{- define "ottla.properties" -}}
{{- $protocol := .Values.listeners.client.protocol }}
{{- $isCluster := gt (int .Values.replicaCount) 1 }}
{{- $voters := list }}
{{- range until ($isCluster | ternary 3 1) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" . (include "ottla.fullname" $) . (include "ottla.domain" $)) }}
{{- end }}
{{- $configs := dict
  "log.dirs" "/data/ottla"
  "controller.quorum.voters" (join "," $voters)
  "controller.listener.names" "CONTROLLER"
  "inter.broker.listener.name" "INTERNAL"
  "listener.security.protocol.map" (replace "*" $protocol "CLIENT:*,INTERNAL:*,EXTERNAL:*,CONTROLLER:*")
  "ottla.metrics.kafka.names" true }}
{{- if $isCluster }}
{{- $configs = merge $configs (dict "default.replication.factor" 3 "min.insync.replicas" 2) }}
{{- end }}
{{- if hasSuffix "SSL" $protocol }}
{{- $configs = merge $configs (dict
  "ssl.keystore.type" "PEM"
  "ssl.truststore.type" "PEM"
  "ssl.truststore.location" "/tls/ca.crt"
  "listener.name.client.ssl.client.auth" .Values.tls.sslClientAuth
  "listener.name.external.ssl.client.auth" .Values.tls.sslClientAuth
  "listener.name.internal.ssl.client.auth" "required"
  "listener.name.controller.ssl.client.auth" "required") }}
{{- end }}
{{- if hasPrefix "SASL" $protocol }}
{{- $configs = merge $configs (dict
  "sasl.enabled.mechanisms" .Values.sasl.enabledMechanisms
  "listener.name.internal.sasl.enabled.mechanisms" "PLAIN"
  "sasl.mechanism.inter.broker.protocol" "PLAIN"
  "sasl.mechanism.controller.protocol" "PLAIN") }}
{{- end }}
{{- if .Values.authorization.enabled }}
{{- $users := concat (list "inter_broker_user" "controller_user") .Values.authorization.superUsers }}
{{- $configs = merge $configs (dict
  "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
  "super.users" (printf "User:%s" (join ";User:" $users))) }}
{{- end }}
{{- range $name, $value := .Values.overrideConfiguration }}
{{- $configs = set $configs $name $value }}
{{- end }}
{{- range $name, $value := $configs }}
{{ $name }}={{ include "ottla.text" $value | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}
{{- end }}
{{- end }}

{{- define "ottla.waitForNodes" -}}
set -e
until [ "$(ottla cluster health --json 2>/dev/null | node -p 'JSON.parse(fs.readFileSync(0)).brokers.length' 2>/dev/null)" = {{ .Values.replicaCount }} ]; do
  if [ $SECONDS -ge 240 ]; then echo 'Not all {{ .Values.replicaCount }} nodes run:' && ottla cluster health; exit 1; fi
  sleep 1
done
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ottla.metadata" (list . "") | nindent 2 }}
data:
  server.properties: {{ include "ottla.properties" . | trim | toJson }}
  start: |
    {{- .Files.Get "files/start" | replace "\r" "" | trim | nindent 4 }}
  drained: |
    {{- .Files.Get "files/drained" | replace "\r" "" | trim | nindent 4 }}
  provisioning: |
    {{- include "ottla.waitForNodes" . | nindent 4 }}
    {{- range .Values.provisioning.topics }}
    ottla topics create --if-not-exists
      {{- with .partitions }} --partitions {{ int . }}{{ end }}
      {{- with .replicationFactor }} --replication-factor {{ int . }}{{ end }}
      {{- range $name, $value := .config }} --config '{{ $name }}={{ include "ottla.text" $value | replace "'" "'\\''" | replace "\n" " " }}'{{ end }} -- {{ .name }}
    {{- end }}
  test: |
    {{- include "ottla.waitForNodes" . | nindent 4 }}
    ottla cluster health --wait
    topic=helm-test-$RANDOM$RANDOM
    ottla topics create $topic --partitions {{ .Values.replicaCount }}
    trap 'ottla topics delete --execute $topic' EXIT
    for partition in $(seq 0 {{ sub (int .Values.replicaCount) 1 }}); do echo record | ottla produce $topic --partition $partition; done
    [ "$(ottla consume $topic | grep -c record)" = {{ .Values.replicaCount }} ]
