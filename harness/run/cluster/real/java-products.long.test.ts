import { TESTED_SYSTEM_GROUPS } from '../../../dev/testing/install-products.ts';
import { defineRealSystemCrashTests } from '../../../dev/testing/products.ts';

defineRealSystemCrashTests(TESTED_SYSTEM_GROUPS.java);
