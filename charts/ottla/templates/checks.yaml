{{/* Combinations of values that values.schema.json cannot refuse with a clear message. */}}
{{- $protocol := .Values.listeners.client.protocol }}
{{- $count := int .Values.replicaCount }}
{{- if ne (hasSuffix "SSL" $protocol) (not (empty .Values.tls.existingSecret)) }}
{{- fail "tls.existingSecret and a listeners.client.protocol with SSL need each other" }}
{{- end }}
{{- if and (ne .Values.tls.sslClientAuth "none") (not (hasSuffix "SSL" $protocol)) }}
{{- fail "tls.sslClientAuth needs a listeners.client.protocol with SSL" }}
{{- end }}
{{- if ne (hasPrefix "SASL" $protocol) (not (empty .Values.sasl.existingSecret)) }}
{{- fail "sasl.existingSecret and a listeners.client.protocol with SASL need each other" }}
{{- end }}
{{- if and .Values.authorization.enabled (not (hasPrefix "SASL" $protocol)) }}
{{- fail "authorization.enabled needs a listeners.client.protocol with SASL" }}
{{- end }}
{{- if and .Values.authorization.superUsers (not .Values.authorization.enabled) }}
{{- fail "authorization.superUsers needs authorization.enabled" }}
{{- end }}
{{- if and (gt $count 1) (not .Values.persistence.enabled) }}
{{- fail "a cluster needs persistence.enabled: each upgrade would replace all its disks" }}
{{- end }}
{{- /* A rolling update cannot change the voters: new ones wait for the first pod, which is replaced only when they are ready. */}}
{{- $name := include "ottla.fullname" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $isCluster := false }}
{{- range (first .spec.template.spec.containers).env }}
{{- if eq .name "VOTER_COUNT" }}{{ $isCluster = ne .value "1" }}{{ end }}
{{- end }}
{{- if and (not $isCluster) (gt $count 1) }}
{{- if not .spec.volumeClaimTemplates }}
{{- fail "replicaCount cannot grow from 1 without persistence: the node would lose its data. Install a new release" }}
{{- end }}
{{- fail (printf "replicaCount cannot grow from 1 while the node runs. Run `kubectl delete statefulset -n %s %s`, which keeps the volume, and repeat this upgrade" $.Release.Namespace $name) }}
{{- end }}
{{- if and $isCluster (eq $count 1) }}
{{- fail "replicaCount cannot go below 3 in a cluster: the first three nodes hold its metadata" }}
{{- end }}
{{- end }}
{{- if and .Values.brokerRackAssignment (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
{{- fail "brokerRackAssignment needs Kubernetes 1.35, which copies the zone of a machine to its pods" }}
{{- end }}
{{- range .Values.provisioning.topics }}
{{- if gt (int .replicationFactor) $count }}
{{- fail (printf "the topic %s has more replicas than replicaCount" .name) }}
{{- end }}
{{- end }}
{{- range keys .Values.overrideConfiguration }}
{{- if regexMatch "^((node|broker)\\.id|process\\.roles|(advertised\\.)?listeners|log\\.dirs?|listener\\.security\\..*|inter\\.broker\\.listener\\.name|controller\\.(listener\\.names|quorum\\.(voters|bootstrap\\.servers))|ottla\\.(controller\\.store|remote\\.storage|(metrics|schema\\.registry)\\.listener))$" . }}
{{- fail (printf "overrideConfiguration cannot set %s, because the chart does" .) }}
{{- end }}
{{- end }}
