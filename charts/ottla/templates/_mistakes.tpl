{{/* One line for each mistake that values.schema.json cannot refuse with a clear message. */}}
{{- define "ottla.mistakes" -}}
{{- $protocol := .Values.listeners.client.protocol }}
{{- $count := int .Values.replicaCount }}
{{- if eq $count 2 }}
replicaCount cannot be 2, because two nodes survive no failure: write 1, or 3 and more
{{- end }}
{{- if or (regexMatch "(^|/)((bitnami[a-z]*|apache)/kafka|confluentinc/cp-[a-z]+)$" .Values.image.repository) (regexMatch "-debian-[0-9]+-r[0-9]+$" .Values.image.tag) }}
image.registry, image.repository and image.tag name an image of Apache Kafka: remove them, or name an image of Ottla
{{- end }}
{{- if ne (hasSuffix "SSL" $protocol) (not (empty .Values.tls.existingSecret)) }}
tls.existingSecret and a listeners.client.protocol with SSL need each other
{{- end }}
{{- if and (ne .Values.tls.sslClientAuth "none") (not (hasSuffix "SSL" $protocol)) }}
tls.sslClientAuth needs a listeners.client.protocol with SSL: without TLS, remove it
{{- end }}
{{- if ne (hasPrefix "SASL" $protocol) (not (empty .Values.sasl.existingSecret)) }}
sasl.existingSecret and a listeners.client.protocol with SASL need each other. The Secret has client-passwords, inter-broker-password and controller-password
{{- end }}
{{- if and .Values.authorization.enabled (not (hasPrefix "SASL" $protocol)) }}
authorization.enabled needs a listeners.client.protocol with SASL
{{- end }}
{{- $monitor := .Values.metrics.serviceMonitor }}
{{- $needsPassword := and (hasPrefix "SASL" $protocol) (ne (toString (get .Values.overrideConfiguration "ottla.metrics.authentication")) "none") }}
{{- if and $monitor.enabled (not $monitor.existingSecret) (or $needsPassword (eq .Values.tls.sslClientAuth "required")) }}
with sign-in, metrics.serviceMonitor.enabled needs metrics.serviceMonitor.existingSecret. The Secret has username and password, or for client certificates tls.crt and tls.key
{{- end }}
{{- if and .Values.authorization.superUsers (not .Values.authorization.enabled) }}
authorization.superUsers needs authorization.enabled
{{- end }}
{{- if and (gt $count 1) (not .Values.persistence.enabled) }}
a cluster needs persistence.enabled: each upgrade would replace all its disks
{{- end }}
{{- if and .Values.brokerRackAssignment (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
brokerRackAssignment needs Kubernetes 1.35, which copies the zone of a machine to its pods
{{- end }}
{{- range .Values.provisioning.topics }}
{{- if gt (int .replicationFactor) $count }}
the topic {{ .name }} has more replicas than replicaCount
{{- end }}
{{- end }}
{{- $service := .Values.externalAccess.service }}
{{- $list := eq $service.type "NodePort" | ternary "nodePorts" "loadBalancerNames" }}
{{- if and .Values.externalAccess.enabled (lt (len (get $service $list)) $count) }}
externalAccess.service.{{ $list }} needs an entry for each node
{{- end }}
{{- with .Values.service }}
{{- if and (or (.nodePorts).client (.nodePorts).external) (eq (.type | default "ClusterIP") "ClusterIP") }}
service.nodePorts needs the service.type NodePort or LoadBalancer
{{- end }}
{{- if and (.nodePorts).external (not $.Values.externalAccess.enabled) }}
service.nodePorts.external needs externalAccess.enabled
{{- end }}
{{- end }}
{{- include "ottla.podMistakes" . }}
{{- include "ottla.configMistakes" . }}
{{- include "ottla.secretMistakes" . }}
{{- end }}

{{- define "ottla.podMistakes" -}}
{{- range $name, $limit := (.Values.resources).limits }}
{{- $request := get ($.Values.resources.requests | default dict) $name }}
{{- if and $request $limit (gt (include "ottla.quantity" $request | float64) (include "ottla.quantity" $limit | float64)) }}
resources.requests.{{ $name }} is {{ $request }}, which is above its limit: lower it, or raise the limit
{{- end }}
{{- end }}
{{- $ofPod := include "ottla.securityContext" (list . .Values.podSecurityContext) | fromJson }}
{{- $ofContainer := include "ottla.securityContext" (list . .Values.containerSecurityContext) | fromJson }}
{{- if and (eq (pluck "runAsUser" $ofContainer $ofPod | first | toJson) "0") (pluck "runAsNonRoot" $ofContainer $ofPod | first) }}
runAsUser 0 needs runAsNonRoot: false in the same security context
{{- end }}
{{- if and (.Values.affinity).podAntiAffinity (eq .Values.podAntiAffinityPreset "hard") }}
affinity.podAntiAffinity replaces podAntiAffinityPreset: remove one of them
{{- end }}
{{- range $name, $value := include "ottla.selector" . | fromYaml }}
{{- range $labels := list "podLabels" "commonLabels" }}
{{- if ne (dig $name $value (get $.Values $labels | default dict)) $value }}
{{ $labels }} cannot set {{ $name }}, by which the Services find the pods
{{- end }}
{{- end }}
{{- end }}
{{- $volumes := list "config" "tmp" "data" }}
{{- if .Values.tls.existingSecret }}{{ $volumes = append $volumes "tls" }}{{ end }}
{{- $own := $volumes }}
{{- range .Values.extraVolumes }}
{{- if has .name $volumes }}
extraVolumes cannot have a second volume {{ .name }}: choose another name
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range .Values.extraVolumeMounts }}
{{- if not (has .name $volumes) }}
extraVolumeMounts names {{ .name }}, which extraVolumes lacks
{{- end }}
{{- if has (trimAll "/" .mountPath) $own }}
extraVolumeMounts cannot use {{ .mountPath }}, because the chart does
{{- end }}
{{- end }}
{{- end }}

{{/* The configs in overrideConfiguration, and those that variables set. */}}
{{- define "ottla.configMistakes" -}}
{{- range $name, $value := .Values.overrideConfiguration }}
{{- with include "ottla.configMistake" (list $ $name (include "ottla.text" $value)) }}
overrideConfiguration cannot set {{ $name }}{{ . }}
{{- end }}
{{- end }}
{{- $own := list "POD_NAME" }}
{{- range include "ottla.nodeVariables" . | fromYamlArray }}{{ $own = append $own .name }}{{ end }}
{{- $properties := include "ottla.properties" . | splitList "\n" }}
{{- range include "ottla.userVariables" . | fromJsonArray }}
{{- $line := print .config "=" .value }}
{{- $mistake := "" }}
{{- /* A variable of the pod wins over one of a Secret. */}}
{{- if or (and (eq .source "extraEnvVarsSecret") (has .name $own)) (regexMatch "^(POD_DOMAIN|VOTER_COUNT)$" .name) (and (eq .name "POD_NAME") (ne (dig "valueFrom" "fieldRef" "fieldPath" "" .) "metadata.name")) }}
{{- $mistake = ", because the chart does: remove it" }}
{{- /* With these values, a variable replaces the chart's config and the node still works. */}}
{{- else if or (not .config) (has $line $properties) }}
{{- else if regexMatch `^(ottla\.(remote\.storage|schema\.registry\.listener)=.*|ottla\.metrics\.listener=(0\.0\.0\.0|\[::\])?:9404|log\.dirs?=/data/.*|inter\.broker\.listener\.name=CLIENT)$` $line }}
{{- else if and (eq .config "ottla.controller.store") (eq (int $.Values.replicaCount) 1) }}
{{- else if and (eq .config "listener.security.protocol.map") (contains (print "INTERNAL:" $.Values.listeners.client.protocol ",") (print .value ",")) (contains "CONTROLLER:" .value) }}
{{- else }}
{{- $mistake = include "ottla.configMistake" (list $ .config .value) }}
{{- end }}
{{- if $mistake }}
{{ .source }} cannot set {{ .name }}{{ $mistake }}
{{- end }}
{{- end }}
{{- end }}

{{/* The user's variables as JSON, each with its `source`, and with the `config` that it sets. */}}
{{- define "ottla.userVariables" -}}
{{- $variables := list }}
{{- range .Values.extraEnvVars }}{{ $variables = append $variables (merge (dict "source" "extraEnvVars" "value" "") .) }}{{ end }}
{{- with .Values.extraEnvVarsSecret }}
{{- range $name, $value := (lookup "v1" "Secret" $.Release.Namespace .).data }}
{{- $variables = append $variables (dict "source" "extraEnvVarsSecret" "name" $name "value" (b64dec $value)) }}
{{- end }}
{{- end }}
{{- range $variables }}
{{- $_ := set . "config" (regexReplaceAll "^KAFKA_(CFG_)?" (regexFind "^(KAFKA|OTTLA)_.*" .name) "" | lower | replace "_" ".") }}
{{- end }}
{{- toJson $variables }}
{{- end }}

{{/* Takes the root, a config and its value. Returns the end of a sentence that refuses it, or nothing. */}}
{{- define "ottla.configMistake" -}}
{{- $values := (first .).Values }}
{{- $name := index . 1 }}
{{- $value := last . }}
{{- if regexMatch "^(advertised\\.)?listeners$" $name -}}
, because the chart does: remove it. For clients outside the cluster, also through `kubectl port-forward`, write externalAccess
{{- else if regexMatch "^((node|broker)\\.id|process\\.roles|log\\.dirs?|listener\\.security\\..*|security\\.inter\\.broker\\.protocol|inter\\.broker\\.listener\\.name|controller\\.(listener\\.names|quorum\\.(voters|bootstrap\\.servers))|ottla\\.(controller\\.store|remote\\.storage|(metrics|schema\\.registry)\\.listener))$" $name -}}
, because the chart does: remove it
{{- else if and (eq $name "super.users") $values.authorization.enabled (or $values.authorization.superUsers (not (and (contains "User:inter_broker_user" $value) (contains "User:controller_user" $value)))) -}}
, because the chart adds the users of the nodes: write authorization.superUsers instead
{{- else if and (eq $name "authorizer.class.name") $value (not $values.authorization.enabled) (not (regexMatch "(?i)super.users|allow.everyone" (toJson (list $values.overrideConfiguration $values.extraEnvVars)))) -}}
, because the nodes would have no rights: write authorization.enabled instead
{{- end }}
{{- end }}

{{/* A Secret that does not exist is no mistake, because cert-manager or the same release may create it. */}}
{{- define "ottla.secretMistakes" -}}
{{- $keys := dict "tls" (list "tls.crt" "tls.key" "ca.crt") "sasl" (list "client-passwords" "inter-broker-password" "controller-password") }}
{{- range $section, $needed := $keys }}
{{- with $name := (get $.Values $section).existingSecret }}
{{- with $data := (lookup "v1" "Secret" $.Release.Namespace $name).data }}
{{- range $needed }}
{{- if not (get $data .) }}
the Secret {{ $name }} in {{ $section }}.existingSecret lacks {{ . }}
{{- end }}
{{- end }}
{{- with eq $section "sasl" | ternary (get $data "client-passwords") "" }}
{{- if ne (len (regexSplit "[,;\\s]+" (b64dec . | trim) -1)) (len $.Values.sasl.client.users) }}
client-passwords in the Secret {{ $name }} needs one password for each of sasl.client.users, separated by commas
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
