{{- define "ottla.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{/* A StatefulSet's name has at most 52 characters, and the longest suffix here has 13. */}}
{{- define "ottla.fullname" -}}
{{- $name := include "ottla.name" . }}
{{- $joined := contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) }}
{{- .Values.fullnameOverride | default $joined | trunc 50 | trimSuffix "-" }}
{{- end }}

{{/* The name of a pod is followed by this. */}}
{{- define "ottla.domain" -}}
{{ include "ottla.fullname" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "ottla.selector" -}}
app.kubernetes.io/name: {{ include "ottla.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: broker
{{- end }}

{{/* Takes the root and a suffix of the name. */}}
{{- define "ottla.metadata" -}}
{{- $root := first . -}}
name: {{ include "ottla.fullname" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  app.kubernetes.io/name: {{ include "ottla.name" $root | quote }}
  app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/* Helm would print the number 86400000 as 8.64e+07. */}}
{{- define "ottla.text" -}}
{{ kindIs "string" . | ternary . (toJson .) }}
{{- end }}
