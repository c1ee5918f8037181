// The build publishes the declarations of this folder with the test kit, so it must import only published types.
export * from './contents.ts';
