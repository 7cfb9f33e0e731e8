import { DEPLOYMENT_CASES, defineDeploymentTests } from '../../dev/testing/across-tiers/deployment.ts';

defineDeploymentTests(['--simulate'], Object.keys(DEPLOYMENT_CASES));
