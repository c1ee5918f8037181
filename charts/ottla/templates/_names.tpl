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

{{/* Takes the root, a suffix of the name, and optionally a dictionary with further `labels` and `annotations`. */}}
{{- define "ottla.metadata" -}}
{{- $root := first . }}
{{- $more := index (append . dict) 2 -}}
name: {{ include "ottla.fullname" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
{{- $own := dict
  "app.kubernetes.io/name" (include "ottla.name" $root)
  "app.kubernetes.io/instance" $root.Release.Name
  "app.kubernetes.io/version" $root.Chart.AppVersion
  "app.kubernetes.io/managed-by" $root.Release.Service }}
labels: {{ merge dict ($more.labels | default dict) ($root.Values.commonLabels | default dict) $own | toJson }}
{{- with merge dict ($more.annotations | default dict) ($root.Values.commonAnnotations | default dict) }}
annotations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Helm would print the number 86400000 as 8.64e+07. */}}
{{- define "ottla.text" -}}
{{ kindIs "string" . | ternary . (toJson .) }}
{{- end }}

{{/* Takes the root, a suffix of the name, and the events on which helm creates the object. */}}
{{- define "ottla.hookMetadata" -}}
{{- $annotations := dict
  "helm.sh/hook" (last .)
  "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
  "helm.sh/hook-output-log-policy" "hook-failed" }}
{{- include "ottla.metadata" (list (first .) (index . 1) (dict "annotations" $annotations)) }}
{{- end }}

{{/* Bitnami's `-` stands for no class. Volumes of the default class keep it, because other charts may need the global one. */}}
{{- define "ottla.storageClass" -}}
{{- $global := .Values.global }}
{{- range ((lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ottla.fullname" .)).spec).volumeClaimTemplates }}
{{- if not (hasKey .spec "storageClassName") }}{{ $global = dict }}{{ end }}
{{- end }}
{{- coalesce .Values.persistence.storageClass ($global).storageClass ($global).defaultStorageClass | default "" }}
{{- end }}

{{/* A quantity of Kubernetes as a number. */}}
{{- define "ottla.quantity" -}}
{{- $text := include "ottla.text" . }}
{{- $units := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- mulf (regexFind "^[0-9.]+([eE][-+]?[0-9]+)?" $text) (get $units (regexFind "[A-Za-z]+$" $text) | default 1) }}
{{- end }}
