/** What the other parts of the harness use of the scenario language. */

export { flow, inWords } from "../text/flow.ts";
export { fullName, isCase, isNamed, type Scenario } from "../worlds/scenario.ts";
export { type Catalogue, clusterOf, faultOf, protocolOf, workloadOf } from "./catalogue.ts";
export { jsonSchema } from "./docs/json-schema.ts";
export { asExplicit } from "./explicit.ts";
export { loadScenario, loadScenarios, mutationExpected } from "./load.ts";
export { findMutant, suggestMutant } from "./mutant-names.ts";
export { writeCase } from "./plan/expand.ts";
export { planArbitrary, planGenerator, planSource } from "./plan/plan.ts";
export { sized } from "./plan/sizes.ts";
export { problemLine, ScenarioError } from "./problems/problems.ts";
export { isStrategy, type StrategyName, strategyNames, usualStrategy } from "./strategies.ts";
export { type Regression, readSuite, regressionScenarios, withRegression } from "./suite.ts";
export { formatScenario } from "./text/fmt.ts";
export { why } from "./text/why.ts";
export { writeExplicit } from "./text/write.ts";
export { type OwnFiles, ownPath, ownPaths, textsOf } from "./user-files.ts";
export { withOwn } from "./user-modules.ts";
export { type Amount, amountAt, formatAmount, readSize, spread, withAmount } from "./values/amounts.ts";
export { isBound, isCount, isOfDisruptions, limitName } from "./values/limits.ts";
