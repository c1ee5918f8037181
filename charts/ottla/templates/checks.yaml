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
