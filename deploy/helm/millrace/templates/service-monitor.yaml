{{- with .Values.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "millrace.metadata" (dict "root" $ "component" "metrics" "name" (include "millrace.name" $) "labels" .labels) }}
spec:
  # The job is `millrace` in both layouts.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: {{ $.Release.Name | quote }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: NotIn, values: [gateway] }
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      authorization:
        credentials: {{- toYaml .secret | nindent 10 }}
{{- end }}
{{- end }}
