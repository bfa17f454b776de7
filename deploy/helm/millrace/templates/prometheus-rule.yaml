{{- with .Values.alertRules }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "millrace.metadata" (dict "root" $ "component" "metrics" "name" (include "millrace.name" $) "labels" $.Values.serviceMonitor.labels) }}
spec:
  groups: {{- (fromYaml .).groups | required "alertRules is no rule file. Use --set-file alertRules=deploy/prometheus-alerts.yml." | toYaml | nindent 4 }}
{{- end }}
