{{- $name := include "millrace.name" . }}
{{- with .Values.keda }}
{{- if .workers }}
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
{{ include "millrace.metadata" (dict "root" $ "component" "scaler" "name" $name) }}
spec:
  secretTargetRef:
    - { parameter: token, name: {{ .secret.name | quote }}, key: {{ .secret.key | quote }} }
{{- end }}
{{- range .workers }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
{{ include "millrace.metadata" (dict "root" $ "component" "scaler" "name" .deployment) }}
spec:
  scaleTargetRef: { name: {{ .deployment | quote }} }
  minReplicaCount: {{ .minReplicas | default 0 | int }}
  maxReplicaCount: {{ .maxReplicas | int }}
  triggers:
    - type: metrics-api
      authenticationRef: { name: {{ $name | quote }} }
      metadata:
        # KEDA asks from its own namespace.
        url: http://{{ $name }}.{{ $.Release.Namespace }}.svc:{{ $.Values.service.port }}/v1/queues/{{ .queue }}/stats
        authMode: bearer
        valueLocation: backlog
        targetValue: {{ .messagesPerWorker | int | quote }}
{{- end }}
{{- end }}
