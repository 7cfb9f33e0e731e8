/** One real product stands for all of them here. The nightly tests start the others. */
import { defineRealSystemCrashTests } from '../../../dev/testing/products.ts';

defineRealSystemCrashTests(['etcd']);
