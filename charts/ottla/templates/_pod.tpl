{{/* Takes the root and a security context. */}}
{{- define "ottla.securityContext" -}}
{{- $root := first . }}
{{- $context := last . | default dict }}
{{- $adapt := ((($root.Values.global).compatibility).openshift).adaptSecurityContext | default "auto" }}
{{- if or (eq $adapt "force") (and (eq $adapt "auto") ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
{{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
{{- dig "enabled" true $context | ternary (omit $context "enabled") dict | toJson }}
{{- end }}

{{/* What the pods of the nodes, of the jobs and of the test share. Takes the root and a suffix of the ConfigMap's name. */}}
{{- define "ottla.pod" -}}
{{- $suffix := last . }}
{{- with first . -}}
enableServiceLinks: false
automountServiceAccountToken: false
{{- with .Values.serviceAccount.name }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
securityContext: {{ include "ottla.securityContext" (list . .Values.podSecurityContext) }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- $secrets := list }}
{{- range concat ((.Values.global).imagePullSecrets | default list) (.Values.image.pullSecrets | default list) }}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) }}
{{- end }}
{{- with $secrets }}
imagePullSecrets: {{ uniq . | toJson }}
{{- end }}
volumes:
  - name: config
    configMap:
      name: {{ include "ottla.fullname" . }}{{ $suffix }}
  - name: tmp
    emptyDir: {}
  {{- with .Values.tls.existingSecret }}
  - name: tls
    secret:
      secretName: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "ottla.container" -}}
{{- $image := .Values.image }}
{{- $version := empty $image.digest | ternary (print ":" ($image.tag | default .Chart.AppVersion)) (print "@" $image.digest) -}}
image: "{{ with (.Values.global).imageRegistry | default $image.registry }}{{ . }}/{{ end }}{{ $image.repository }}{{ $version }}"
imagePullPolicy: {{ $image.pullPolicy }}
securityContext: {{ include "ottla.securityContext" (list . .Values.containerSecurityContext) }}
workingDir: /tmp
volumeMounts:
  - { name: config, mountPath: /config, readOnly: true }
  - { name: tmp, mountPath: /tmp }
  {{- if .Values.tls.existingSecret }}
  - { name: tls, mountPath: /tls, readOnly: true }
  {{- end }}
{{- end }}

{{/* Takes the root, the name of a variable and a key of the Secret with the passwords. */}}
{{- define "ottla.password" -}}
- name: {{ index . 1 }}
  valueFrom:
    secretKeyRef: { name: {{ quote (first .).Values.sasl.existingSecret }}, key: {{ last . }} }
{{- end }}

{{/* With these variables, Ottla's commands sign in as the nodes do. Takes the root and the host of a node. */}}
{{- define "ottla.clientVariables" -}}
{{- $root := first . }}
{{- $protocol := $root.Values.listeners.client.protocol -}}
- { name: OTTLA_CLIENT_BOOTSTRAP_SERVERS, value: "{{ last . }}:9094" }
- { name: OTTLA_CLIENT_SECURITY_PROTOCOL, value: {{ $protocol }} }
{{- if hasSuffix "SSL" $protocol }}
- { name: OTTLA_CLIENT_SSL_CA_LOCATION, value: /tls/ca.crt }
- { name: OTTLA_CLIENT_SSL_CERTIFICATE_LOCATION, value: /tls/tls.crt }
- { name: OTTLA_CLIENT_SSL_KEY_LOCATION, value: /tls/tls.key }
{{- end }}
{{- if hasPrefix "SASL" $protocol }}
- { name: OTTLA_CLIENT_SASL_MECHANISM, value: PLAIN }
- { name: OTTLA_CLIENT_SASL_USERNAME, value: inter_broker_user }
{{ include "ottla.password" (list $root "OTTLA_CLIENT_SASL_PASSWORD" "inter-broker-password") }}
{{- end }}
{{- end }}

{{/* A quota may ask for limits. Those of the nodes could be too large for what it leaves. */}}
{{- define "ottla.jobResources" -}}
{ requests: { cpu: 50m, memory: 128Mi }, limits: { cpu: 1, memory: 512Mi } }
{{- end }}

{{/* A pod that runs one script of the ConfigMap against the cluster. Takes the root and the name of the script. */}}
{{- define "ottla.scriptPod" -}}
{{- $root := first . -}}
{{ include "ottla.pod" (list $root "") }}
{{- with ($root.Values.affinity).nodeAffinity }}
affinity: { nodeAffinity: {{ toJson . }} }
{{- end }}
restartPolicy: Never
containers:
  - name: {{ last . }}
    command: [bash, /config/{{ last . }}]
    {{- include "ottla.container" $root | nindent 4 }}
    resources: {{ include "ottla.jobResources" . }}
    env:
      {{- $host := printf "%s-0.%s" (include "ottla.fullname" $root) (include "ottla.domain" $root) }}
      {{- include "ottla.clientVariables" (list $root $host) | nindent 6 }}
{{- end }}
