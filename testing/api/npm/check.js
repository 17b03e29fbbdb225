// usage: node check.js DOCUMENT [CASES]
// Compiles each schema of the document with Ajv. CASES has JSON lines [reference, value], which
// must be valid.
import fs from 'node:fs';
import Ajv from 'ajv';
import addFormats from 'ajv-formats';

const [documentFile, casesFile] = process.argv.slice(2);
const {components} = JSON.parse(fs.readFileSync(documentFile, 'utf8'));
const ajv = addFormats(new Ajv({keywords: ['components'], formats: {uint64: true}}));
ajv.addSchema({components}, 'document');
for (const name of Object.keys(components.schemas)) ajv.getSchema(`document#/components/schemas/${name}`);
for (const line of casesFile ? fs.readFileSync(casesFile, 'utf8').trim().split('\n') : []) {
  const [reference, value] = JSON.parse(line);
  if (!ajv.validate(`document${reference}`, value)) throw new Error(`${line}: ${ajv.errorsText()}`);
}
