/** Nest injection token of the HealthLimits. Tests use smaller ones. */
export const HEALTH_LIMITS = Symbol('HealthLimits');
