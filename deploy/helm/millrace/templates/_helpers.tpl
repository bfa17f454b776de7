{{/* The name of the release's Service. A module's suffix must fit into 63 characters with it. */}}
{{- define "millrace.name" -}}
{{- $name := contains "millrace" .Release.Name | ternary .Release.Name (printf "%s-millrace" .Release.Name) -}}
{{- $name | replace "." "-" | trunc 49 | trimSuffix "-" -}}
{{- end }}

{{/* The templates below take `root` and `component`: a module, `all` or `gateway`. */}}
{{- define "millrace.componentName" -}}
{{ include "millrace.name" .root }}{{ if ne .component "all" }}-{{ .component }}{{ end }}
{{- end }}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* Also takes `name`, and optionally more `labels`. */}}
{{- define "millrace.metadata" -}}
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- $standard := dict "app.kubernetes.io/version" .root.Chart.AppVersion "app.kubernetes.io/managed-by" .root.Release.Service }}
    {{- merge (include "millrace.selector" . | fromYaml) $standard (.labels | default dict) | toYaml | nindent 4 }}
{{- end }}

{{/* The start of a Deployment, up to the pod's spec. Also takes `replicas`, `annotations` and the name's `suffix`. */}}
{{- define "millrace.deployment" -}}
{{- $values := .root.Values -}}
apiVersion: apps/v1
kind: Deployment
{{ include "millrace.metadata" (dict "root" .root "component" .component "name" (print (include "millrace.componentName" .) (.suffix | default ""))) }}
spec:
  replicas: {{ .replicas }}
  # As long as a migration may take. A failed rollout invites a rollback, which cannot undo it.
  progressDeadlineSeconds: 21600
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: {{- include "millrace.selector" . | nindent 6 }}
  template:
    metadata:
      {{- $selector := include "millrace.selector" . | fromYaml }}
      {{- range $name, $_ := $values.podLabels }}
      {{- if hasKey $selector $name }}{{ fail (printf "The chart sets the label %s itself. Remove it." $name) }}{{ end }}
      {{- end }}
      labels: {{- merge $selector ($values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations: {{- merge (.annotations | default dict) ($values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      # Otherwise a Service `millrace-kafka` would set MILLRACE_KAFKA_PORT to tcp://….
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ $values.terminationGracePeriodSeconds }}
      securityContext: {{- $values.podSecurityContext | default dict | toYaml | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "millrace.selector" . | nindent 14 }}
      {{- range $field, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
      {{- with $value }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
{{- end }}

{{/* The fields that the containers of Millrace and of nginx share. */}}
{{- define "millrace.container" -}}
ports:
  - { name: http, containerPort: 8080 }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
lifecycle:
  # The process refuses connections from its stop signal on, and the Service learns of that later.
  preStop:
    exec: { command: [sleep, '5'] }
livenessProbe:
  httpGet: { path: /livez, port: http }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}

{{/* A component's Service and disruption budget. Also takes the Service's `name` and `port`. */}}
{{- define "millrace.serviceAndBudget" -}}
---
apiVersion: v1
kind: Service
{{ include "millrace.metadata" . }}
spec:
  {{- if .root.Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector: {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - { name: http, port: {{ .port }}, targetPort: http }
{{- if .root.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "millrace.metadata" (dict "root" .root "component" .component "name" (include "millrace.componentName" .)) }}
spec:
  # Neither a single replica nor a pod that cannot start blocks the drain of a node.
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "millrace.selector" . | nindent 6 }}
{{- end }}
{{- end }}

{{/* A container's environment. Takes `component`, `ipv6`, `settings` and `secrets`. */}}
{{- define "millrace.environment" -}}
{{- $fixed := dict "MILLRACE_MODULES" .component "MILLRACE_HTTP_HOST" (empty .ipv6 | ternary "0.0.0.0" "::") "MILLRACE_HTTP_PORT" "8080" "MILLRACE_DATA_DIR" "/data" -}}
{{- range $name := keys .settings .secrets }}
{{- if hasKey $fixed $name }}{{ fail (printf "The chart sets %s itself. Remove it." $name) }}{{ end }}
{{- end }}
{{- range $name, $value := .settings }}
{{- if or (hasKey $.secrets $name) (regexMatch "_(PASSWORD|SECRET|TOKEN|KEYS?)$" $name | and (not (contains "_ABANDON_" $name))) }}
{{- fail (printf "%s comes from a Secret. Remove it from `settings`, and name the Secret in `secrets`." $name) }}
{{- end }}
{{- end }}
{{- range $name, $value := merge $fixed .settings }}
- name: {{ $name | quote }}
  {{- /* `quote` alone would write 2000000000 as 2e+09. */}}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- range $name, $source := .secrets }}
- name: {{ $name | quote }}
  valueFrom:
    secretKeyRef: { name: {{ $source.name | quote }}, key: {{ $source.key | quote }} }
{{- end }}
{{- end }}
