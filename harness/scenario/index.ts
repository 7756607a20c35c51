/** What the other parts of the harness use of the scenario language. */

export { type Amount, amountAt, formatAmount, readSize, spread, withAmount } from "./amounts.ts";
export { type Catalogue, clusterOf, faultOf, protocolOf, workloadOf } from "./catalogue.ts";
export { writeCase } from "./expand.ts";
export { asExplicit } from "./explicit.ts";
export { flow, inWords } from "./flow.ts";
export { formatScenario } from "./fmt.ts";
export { jsonSchema } from "./json-schema.ts";
export { limitName } from "./limits.ts";
export { loadScenario, loadScenarios, mutationExpected } from "./load.ts";
export { findMutant, suggestMutant } from "./mutant-names.ts";
export { type PlanSource, planArbitrary, planDrawer, planSource } from "./plan.ts";
export { problemLine, ScenarioError } from "./problems.ts";
export { fullName, isCase, isNamed, type Scenario } from "./scenario.ts";
export { isStrategy, type StrategyName, strategyNames, usualStrategy } from "./strategies.ts";
export { type Regression, readSuite, regressionScenarios, withRegression } from "./suite.ts";
export { type OwnFiles, ownPath, ownPaths, textsOf } from "./user-files.ts";
export { withOwn } from "./user-modules.ts";
export { why } from "./why.ts";
export { writeExplicit } from "./write.ts";
