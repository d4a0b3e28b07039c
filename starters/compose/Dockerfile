FROM node:26-slim
WORKDIR /app
COPY package.json ./
RUN npm install --omit=dev
COPY *.js ./
USER node
CMD ["node", "web.js"]
